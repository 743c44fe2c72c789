import MusterChain
package import MusterManagerCore
package import MusterModel
import MusterState
package import MusterWire

extension Decision: ManagedDecision {
    package init(about cause: ManagerCause, at: Timestamp, by manager: ManagerIdentity) {
        self.init(
            at: at, cause: .manager(cause), considered: [], evidence: nil, principal: nil,
            correlation: "",
            manager: manager, events: [])
    }

    package var managerCause: ManagerCause? { cause.aboutManager }
    package var subjectWords: String? {
        if case .timer(let subject) = cause { subject.words } else { nil }
    }
    package var newestEvidence: Position? { evidence?.newest?.position }

    package var needsAllInputs: Bool {
        events.contains {
            if case .change(.started(let change, _)) = $0 {
                change.kind.removesMember
            } else {
                false
            }
        }
    }

    package var memberChanges: [(node: NodeID, removal: String?)] {
        events.compactMap { event in
            switch event {
            case .node(.joined(let node)): (node, nil)
            case .node(.removed(let node, _, let reason)): (node, reason.rawValue)
            default: nil
            }
        }
    }

    package mutating func cover(upTo positions: [Position]) { considered = positions }

    package func encoded(at envelope: JournalEnvelope) -> EncodedDecision {
        var record = JournalRecord(envelope, self)
        return .record(record.encode())
    }

    package static func record(
        _ envelope: JournalEnvelope, by manager: ManagerIdentity, entries: [UInt8]
    ) -> [UInt8] {
        preconditionFailure("a decision of format 1 has a record of its own")
    }

    package func commands(of cluster: ClusterID, at head: Head) -> [Outgoing] {
        commands(at: head.sequence, hash: head.hash).map { id, command in
            (
                id,
                CommandRecord(cluster: cluster, id: id, command: command, correlation: correlation)
                    .outgoing()
            )
        }
    }
}

extension Subject {
    /// The subject as words of a sentence.
    fileprivate var words: String {
        switch self {
        case .liveness: "the liveness of the nodes"
        case .announcements: "the published announcements"
        case .removal(let node): "the removal of \(node)"
        case .change(let node): "the change of \(node)"
        case .placement: "the nodes of all replicas"
        case .seats(let group): "the wanted members of \(group)"
        case .old(let old): old.displayText
        case .request(let id): "the request \(id)"
        case .blindness: "whether the manager is cut off"
        }
    }
}
