import MusterCommandLine
import MusterModel
import MusterRuntime

/// The value of an option with several parts: `KEY=VALUE,KEY=VALUE`.
struct OptionFields {
    private let option: String
    private let text: String
    private var fields: [(key: String, value: String)] = []

    init(_ text: String, option: String, keys: [String]) throws(CommandError) {
        self.option = option
        self.text = text
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            guard let equals = part.firstIndex(of: "=") else {
                throw .usage("--\(option) needs KEY=VALUE,…, not \"\(text)\"")
            }
            let key = String(part[..<equals])
            guard keys.contains(key) else {
                let known = EscapedText.joined(keys.map { "\($0)" }, by: ", ")
                throw .usage("--\(option) has no field \"\(key)\"; the fields are \(known)")
            }
            if fields.contains(where: { $0.key == key }) {
                throw .usage("--\(option) \"\(text)\" contains \(key) twice")
            }
            fields.append((key, String(part[part.index(after: equals)...])))
        }
    }

    subscript(key: String) -> String? { fields.first { $0.key == key }?.value }

    func required(_ key: String) throws(CommandError) -> String {
        guard let value = self[key] else { throw .usage("--\(option) \"\(text)\" lacks \(key)=") }
        return value
    }

    /// Nil without the key.
    func count(_ key: String) throws(CommandError) -> UInt64? {
        guard let value = self[key] else { return nil }
        guard let count = UInt64(value) else {
            throw .usage("--\(option): \(key) needs a whole number, not \"\(value)\"")
        }
        return count
    }

    /// Nil without the key.
    func index(_ key: String) throws(CommandError) -> LogIndex? {
        try count(key).map { LogIndex($0) }
    }

    /// Nil without the key.
    func word<Value: RawRepresentable & CaseIterable>(
        _ key: String
    ) throws(CommandError) -> Value? where Value.RawValue == String {
        guard let value = self[key] else { return nil }
        guard let word = Value(rawValue: value) else {
            let known = EscapedText.joined(Value.allCases.map { "\($0.rawValue)" }, by: ", ")
            throw .usage(
                "--\(option): \(key) cannot be \"\(value)\"; the possible values are \(known)")
        }
        return word
    }

    func flag(_ key: String) throws(CommandError) -> Bool {
        switch self[key] {
        case nil, "false": return false
        case "true": return true
        case let other?: throw .usage("--\(option): \(key) must be true or false, not \"\(other)\"")
        }
    }

    func length(_ key: String) throws(CommandError) -> Duration? {
        guard let value = self[key] else { return nil }
        guard let milliseconds = DurationText.milliseconds(value) else {
            throw .usage("--\(option): \(key) needs a duration such as 250ms, not \"\(value)\"")
        }
        return .milliseconds(milliseconds)
    }
}
