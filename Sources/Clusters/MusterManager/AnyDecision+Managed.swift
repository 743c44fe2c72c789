package import MusterJournal
import MusterList
import MusterListMachine
package import MusterManagerCore
package import MusterModel
package import MusterWire

extension AnyDecision: ManagedDecision {
    /// Every kind of cluster folds such a record of format 1.
    package init(about cause: ManagerCause, at: Timestamp, by manager: ManagerIdentity) {
        self.init(Decision(about: cause, at: at, by: manager))
    }

    package var correlation: String { either({ $0.correlation }, { $0.correlation }) }
    package var subjectWords: String? { either({ $0.subjectWords }, { $0.subjectWords }) }
    package var newestEvidence: Position? { either({ $0.newestEvidence }, { $0.newestEvidence }) }
    package var needsAllInputs: Bool { either({ $0.needsAllInputs }, { $0.needsAllInputs }) }
    package var memberChanges: [(node: NodeID, removal: String?)] {
        either({ $0.memberChanges }, { $0.memberChanges })
    }

    package mutating func cover(upTo positions: [Position]) {
        switch content {
        case .list(var decision):
            decision.cover(upTo: positions)
            content = .list(decision)
        case .single(var decision):
            decision.cover(upTo: positions)
            content = .single(decision)
        }
    }

    package func encoded(at envelope: JournalEnvelope) -> EncodedDecision {
        either({ $0.encoded(at: envelope) }, { $0.encoded(at: envelope) })
    }

    package static func record(
        _ envelope: JournalEnvelope, by manager: ManagerIdentity, entries: [UInt8]
    ) -> [UInt8] {
        ListDecision.record(envelope, by: manager, entries: entries)
    }

    package func commands(of cluster: ClusterID, at head: Head) -> [Outgoing] {
        either({ $0.commands(of: cluster, at: head) }, { $0.commands(of: cluster, at: head) })
    }

    private func either<Answer>(_ ofList: (ListDecision) -> Answer, _ single: (Decision) -> Answer)
        -> Answer
    {
        switch content {
        case .list(let decision): ofList(decision)
        case .single(let decision): single(decision)
        }
    }
}
