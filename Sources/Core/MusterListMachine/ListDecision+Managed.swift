import MusterChain
package import MusterFormat
package import MusterList
import MusterListMessages
package import MusterManagerCore
package import MusterValues

extension ListDecision: ManagedDecision {
    package init(about cause: ManagerCause, at: Timestamp, by manager: ManagerIdentity) {
        self.init(at: at, cause: .manager(cause), manager: manager, events: [])
    }

    package var managerCause: ManagerCause? { cause.aboutManager }

    package var subjectWords: String? {
        guard case .timer(let check) = cause else { return nil }
        return switch check {
        case .periodic: "the holds and the nodes that are gone"
        case .node(let node): "the join of \(node)"
        case .removal(let node): "the removal of \(node)"
        case .blindness: "whether the manager is cut off"
        case .announcements: "the published announcements"
        }
    }

    package var newestEvidence: Position? { evidence.readUpTo }

    /// The heartbeat that reinstates a node may come from a new process, whose `nodeUp` is not read yet.
    package var needsAllInputs: Bool {
        events.contains {
            switch $0 {
            case .node(_, .removed), .node(_, .standing(.reinstated)): true
            default: false
            }
        }
    }

    package var memberChanges: [(node: NodeID, removal: String?)] {
        events.compactMap { event in
            switch event {
            case .node(let node, .added): (node, nil)
            // The decision does not say whether silence or a `nodeDown` has made the node down.
            case .node(let node, .removed(_, .silence)): (node, "down")
            case .node(let node, .removed(_, let why)): (node, why.rawValue)
            case .node, .list, .request: nil
            }
        }
    }

    /// The nodes whose records in the topic `members` it changes or removes.
    package var changedViews: [(node: NodeID, isForgotten: Bool)] {
        var changed: [(node: NodeID, isForgotten: Bool)] = []
        for case .node(let node, let event) in events {
            if case .forgotten = event {
                changed.append((node, true))
            } else if changed.last?.node != node {
                changed.append((node, false))
            }
        }
        return changed
    }

    package mutating func cover(upTo positions: [Position]) {
        guard case .input(let input, _, _) = cause else { return considered = positions }
        // The cause usually says all of it. A change would copy the decision.
        let own = Position(input.partition, input.offset.next)
        if considered.isEmpty, positions.allSatisfy({ $0 == own }) { return }
        considered = positions.filter { $0 != own }
    }

    package func encoded(at envelope: JournalEnvelope) -> EncodedDecision {
        .entry(ListBatch.entry(self, number: envelope.sequence))
    }

    package static func record(
        _ envelope: JournalEnvelope, by manager: ManagerIdentity, entries: [UInt8]
    ) -> [UInt8] {
        ListBatch.record(envelope, by: manager, entries: entries)
    }

    package func commands(of cluster: ClusterID, at head: Head) -> [Outgoing] {
        commands(at: head).map {
            ($0.id, ListCommandRecord($0, of: cluster).outgoing(correlation: correlation))
        }
    }
}
