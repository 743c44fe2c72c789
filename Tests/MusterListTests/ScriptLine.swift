import MusterListSimulation

/// A line of a `ListScript`: a verb, words, and options of the form `NAME=VALUE`.
struct ScriptLine {
    let verb: String
    private(set) var words: [String] = []
    private(set) var options: [String: String] = [:]
    /// The error for a line that cannot be played.
    let mistake: ListScript.Mistake

    init(_ text: Substring) {
        let parts = text.split(separator: " ")
        verb = String(parts.first ?? "")
        mistake = ListScript.Mistake(description: "cannot play \"\(text)\"")
        for part in parts.dropFirst() {
            let pair = part.split(separator: "=", maxSplits: 1).map(String.init)
            if pair.count == 2 { options[pair[0]] = pair[1] } else { words.append(String(part)) }
        }
    }

    /// The options as fields of a message.
    var fields: [String: ListInput.Value] {
        var fields: [String: ListInput.Value] = [:]
        for (name, text) in options {
            switch name {
            case "id", "partition": break
            case "listed", "overrides":
                fields[name] = .list(text.split(separator: ",").map { .text(String($0)) })
            case "labels":
                let pair = text.split(separator: ":").map(String.init)
                fields[name] = .object([pair[0]: .text(pair[1])])
            case "store": fields[name] = .text(String(repeating: text, count: 32))
            default: fields[name] = Self.value(text)
            }
        }
        return fields
    }

    func number(_ option: String) -> Int? { options[option].flatMap { Int($0) } }

    func word(_ place: Int) throws -> String {
        guard place < words.count else { throw mistake }
        return words[place]
    }

    func duration(_ place: Int) throws -> Duration {
        guard case .duration(let duration) = Self.value(try word(place)) else { throw mistake }
        return duration
    }

    /// The number in a word such as `m1`.
    func manager(_ place: Int) throws -> Int {
        guard let number = Int(try word(place).dropFirst()) else { throw mistake }
        return number
    }

    private static func value(_ text: String) -> ListInput.Value {
        if let flag = Bool(text) { return .flag(flag) }
        if let number = Int(text) { return .number(number) }
        let seconds: [Character?: Int] = ["s": 1, "m": 60, "h": 3600, "d": 86_400]
        guard let unit = seconds[text.last], let count = Int(text.dropLast()) else {
            return .text(text)
        }
        return .duration(.seconds(count * unit))
    }
}
