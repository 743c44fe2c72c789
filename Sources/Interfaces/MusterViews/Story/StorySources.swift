internal import MusterJournal
internal import MusterModel
internal import MusterWire

/// The sources that the events behind a story claim.
struct StorySources {
    /// In the order of their first decisions.
    private var sources: [(name: String, decisions: [SequenceNumber])] = []

    /// - Parameter entries: oldest first.
    init(of lines: [CausalLine], in entries: [HistoryEntry]) {
        let told = Set(lines.flatMap(\.decisions))
        let inputs = InputReader()
        for entry in entries where told.contains(entry.sequence) {
            guard let name = CauseView(entry.decision, inputs).claimedSource else { continue }
            if let index = sources.firstIndex(where: { $0.name == name }) {
                sources[index].decisions.append(entry.sequence)
            } else {
                sources.append((name, [entry.sequence]))
            }
        }
    }

    /// Of a source with more decisions, only the last ones are named.
    private static let decisionsMax = 6

    /// Such as `sources (claimed, not proved): /orders [3, 5], /probe [7]`; nil if no decision has an input.
    var sentence: String? {
        if sources.isEmpty { return nil }
        let parts = sources.map { name, decisions in
            let shown = decisions.suffix(Self.decisionsMax).map(\.description)
            let numbers = (shown.count < decisions.count ? ["…"] : []) + shown
            return "\(name) [\(numbers.joined(separator: ", "))]"
        }
        return "sources (claimed, not proved): " + parts.joined(separator: ", ")
    }
}
