/// The codes that can begin a sentence for programs, as in `floor: too few voters`.
package struct SentenceCodes: Hashable, Sendable {
    private let codes: Set<String>

    package init(_ codes: [String]) { self.codes = Set(codes) }

    /// The form for people, such as `too few voters [floor]`. The code may follow a label, such as `waits:`.
    /// Other texts stay as they are.
    package func movedToEnd(of text: String) -> String {
        var parts = text.split(separator: ": ", maxSplits: 2).map(String.init)
        guard let place = parts.dropLast().firstIndex(where: codes.contains) else { return text }
        let code = parts.remove(at: place)
        return "\(parts.joined(separator: ": ")) [\(code)]"
    }

    func movedToEnd(in value: ResultValue) -> ResultValue {
        switch value {
        case .text(let text): .text(movedToEnd(of: text))
        case .array(let elements): .array(elements.map { movedToEnd(in: $0) })
        default: value
        }
    }
}
