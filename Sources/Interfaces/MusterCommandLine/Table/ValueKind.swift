package import MusterRuntime

/// The type of an option, a variable or an argument. The parser, the completion and the manual use
/// it.
package enum ValueKind: Hashable, Sendable {
    case text
    /// A word of another program's command line. It may be empty.
    case verbatim
    case word([String])
    case number(ClosedRange<Int64>)
    /// Whole numbers within the range, separated by commas.
    case numbers(ClosedRange<Int64>)
    /// See `DurationText`.
    case duration
    /// See `TimeText`.
    case time
    /// The path of a file, or `-`.
    case file
    case directory
    /// `KEY=VALUE`.
    case pair
    /// A name from the output of this command with `-o name`.
    case listed(by: [String])

    package static let natural: ValueKind = .number(0...Int64.max)

    /// Corrects the letter case of a word.
    func spelled(_ value: String) -> String {
        guard case .word(let words) = self, !words.contains(value) else { return value }
        return words.first { $0.lowercased() == value.lowercased() } ?? value
    }

    /// The error in a value, to follow the option's name in a sentence; nil if it is valid.
    package func problem(with value: String) -> EscapedText? {
        switch self {
        case .text, .file, .directory, .listed:
            return value.isEmpty ? "must not be empty" : nil
        case .verbatim: return nil
        case .word(let words):
            if words.contains(value) { return nil }
            let list = EscapedText.joined(words.map { "\($0)" }, by: ", ")
            if let near = NearestWord.find(value, among: words) {
                return
                    "cannot be \"\(value)\"; did you mean \"\(near)\"? (possible values: \(list))"
            }
            return "cannot be \"\(value)\"; the possible values are \(list)"
        case .number(let range):
            if let number = Int64(value), range.contains(number) { return nil }
            return """
                needs a whole number from \(range.lowerBound) to \(range.upperBound), \
                not \"\(value)\"
                """
        case .numbers(let range):
            let parts = value.split(separator: ",", omittingEmptySubsequences: false)
            let wrong = parts.first { part in
                !(Int64(part).map { range.contains($0) } ?? false)
            }
            guard let wrong else { return nil }
            return """
                needs whole numbers from \(range.lowerBound) to \(range.upperBound), separated by \
                commas, not \"\(String(wrong))\"
                """
        case .duration:
            if DurationText.milliseconds(value) != nil { return nil }
            return "needs a duration such as 250ms, 90s, 5m or 1h30m, not \"\(value)\""
        case .time:
            if TimeText.milliseconds(value, now: 0) != nil { return nil }
            return """
                needs a time such as 2026-03-01T14:03:00Z, 2026-03-01, 14:03 or 10m (ago), \
                not \"\(value)\"
                """
        case .pair:
            if let index = value.firstIndex(of: "="), index > value.startIndex { return nil }
            return "needs KEY=VALUE, not \"\(value)\""
        }
    }
}
