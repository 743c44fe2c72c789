/// Reads a problem that has only a sentence, as most hooks send it and older journals have it.
///
/// No other code looks for a meaning in such a sentence.
struct UntypedProblem {
    let text: String

    /// Whether the sentence has the name as a whole word. "91 % full" does not mention the node 1.
    func isAbout(_ name: String) -> Bool {
        text.ranges(of: name).contains { range in
            let neighbours = [text[..<range.lowerBound].last, text[range.upperBound...].first]
            return !neighbours.compactMap(\.self).contains { $0.isLetter || $0.isNumber }
        }
    }

    func isMainly(about name: String) -> Bool { text.hasPrefix(name + " ") }

    func refines(_ other: UntypedProblem) -> Bool { text.hasPrefix(other.text + ",") }

    /// Whether its digits are probably measurements, and no part of a name, a path or an address.
    func hasMeasurements(_ code: NodeProblem.Code, on node: NodeID) -> Bool {
        code != .other && code != .alarm && !isAbout(node.text) && !text.contains("://")
    }
}
