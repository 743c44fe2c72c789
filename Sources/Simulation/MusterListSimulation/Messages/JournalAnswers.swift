internal import MusterJournal
internal import MusterLog
internal import MusterModel
package import MusterTesting

/// What operators learn from the journal: the outcomes of their requests, and the proposals.
package struct JournalAnswers {
    /// The last word about a request.
    package enum Outcome: Equatable, Sendable {
        case accepted
        case completed
        /// With the code of the refusal.
        case rejected(String)
        /// It was accepted, and has then ended with this code.
        case failed(String)
    }

    /// A change that waits for an approval, or has done so.
    package struct Proposal {
        package let cluster: String
        package let node: String
        /// What an approval has to name.
        package let number: String
    }

    /// By the id of the request. The ids differ across clusters.
    package private(set) var outcomes: [String: Outcome] = [:]
    /// The proposals of each cluster are in their order.
    package private(set) var proposals: [Proposal] = []
    package private(set) var decisionCount = 0

    /// Reads the whole journal.
    package init(_ log: SimulatedLog) async throws {
        var entries: [HistoryEntry] = []
        var loader = ProjectionLoader()
        loader.usesSnapshots = false
        loader.onAccepted = { entry, _ in entries.append(entry) }
        _ = try await loader.load(log.memoryLog())
        for entry in entries { read(entry) }
    }

    private mutating func read(_ entry: HistoryEntry) {
        decisionCount += 1
        for event in entry.decision.events {
            switch event {
            case .request(.accepted(let id, _)): outcomes[id.text] = .accepted
            case .request(.rejected(let id, let refusal, _)):
                outcomes[id.text] = .rejected("\(refusal.code)")
            case .request(.completed(let id, let refusal)):
                outcomes[id.text] = refusal.map { .failed("\($0.code)") } ?? .completed
            case .proposal(.proposed(_, let node, _, _)):
                proposals.append(
                    Proposal(
                        cluster: entry.cluster.text, node: node.text,
                        number: "\(entry.sequence.value)"))
            default: break
            }
        }
    }
}
