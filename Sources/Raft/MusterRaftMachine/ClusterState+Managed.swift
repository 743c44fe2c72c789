package import MusterChain
import MusterCore
package import MusterManagerCore
package import MusterModel
import MusterState
package import MusterWire

extension ClusterState: ClusterFold {
    package static func decisions(
        in value: UnsafeRawBufferPointer, _ envelope: JournalEnvelope, _ json: JSONReader,
        _ decoding: Decoding
    ) throws(DecisionError) -> [Decision] {
        [try JournalRecordReader(json).decision(of: value, withEvent: decoding.withEvents)]
    }

    /// Whether the cluster still has any content. A cluster without nodes and policy counts as forgotten.
    package var isKept: Bool {
        head.sequence.value > 0
            && !(nodes.isEmpty && groups.isEmpty && changes.isEmpty && policy == nil)
    }

    package var isConsistent: Bool { checkInvariants().isEmpty }
    package var isCheapToCopy: Bool { true }

    package func nodesLeaving(in decision: Decision) -> [NodeID] { decision.nodesLeft(groups) }
}

extension ClusterState: ManagedState {
    package var limits: TimeLimits? {
        policy.map {
            TimeLimits(removalDelay: $0.removalDelay, shortest: min($0.lease, $0.observationAgeMax))
        }
    }

    package var isBlind: Bool { blind != nil }
    package var snapshotDistanceMin: Int { 0 }
    package var hasLargeDecisions: Bool { index.isKept }
    package var nodeNames: [NodeID] { nodes.keys }

    package var commandsToPublishAgain: [Outgoing] {
        commandsToRepublish.map { commandID, command in
            let owner = seats[command.node, command.group]?.owner ?? .change(command.node)
            let record = CommandRecord(
                cluster: id, id: commandID, command: command,
                correlation: owningChange(of: owner)?.correlation ?? "")
            return (commandID, record.outgoing())
        }
    }

    package func knows(_ node: NodeID) -> Bool { nodes[node] != nil }

    package func inputDeadline(of decision: Decision) -> Timestamp? {
        decision.events.compactMap { event in
            guard case .change(.started(let change, _)) = event else { return nil }
            return nodes[change.node]?.removal?.due
        }.max()
    }

    package func viewsChanged(by decision: Decision) -> [(node: NodeID, isForgotten: Bool)] {
        decision.events.flatMap { event -> [(node: NodeID, isForgotten: Bool)] in
            if case .node(.forgotten(let node)) = event { return [(node, true)] }
            // This event determines which nodes have data of another engine cluster. Their agents wait for that.
            if case .cluster(.identified) = event { return nodes.keys.map { ($0, false) } }
            let (node, group) = event.subject
            if let node { return [(node, false)] }
            return (group.flatMap { groups[$0]?.configuration?.members } ?? []).map {
                ($0.node, false)
            }
        }
    }

    /// Each decision of a Raft cluster has a record of its own, so only the head can lack its hash.
    package mutating func seal(from first: SequenceNumber, hash: Hash) { head.hash = hash }
}
