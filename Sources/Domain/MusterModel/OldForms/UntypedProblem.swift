/// Reads a problem that has only a sentence, as agents before 0.46 and most hooks send it.
///
/// No other code looks for a meaning in such a sentence. The phrases are those of released agents, so they never change.
struct UntypedProblem {
    let text: String

    private static let openings: [(phrase: String, kind: ProblemKind)] = [
        ("the broker does not run", .brokerAbsent),
        ("a partition of the network has cut the broker", .metadataSplit),
        ("the declaration of a stream was interrupted", .halfDeclaredStream),
        ("the broker has lost its data of the stream coordinator", .coordinatorDataLost),
    ]

    /// Nil if no rule depends on it.
    var kind: ProblemKind? { Self.openings.first { text.hasPrefix($0.phrase) }?.kind }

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
