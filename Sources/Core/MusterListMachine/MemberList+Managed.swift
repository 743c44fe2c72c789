package import MusterChain
package import MusterFormat
package import MusterList
import MusterListMessages
package import MusterManagerCore
package import MusterValues

extension MemberList: ClusterFold {
    package static func decisions(
        in value: UnsafeRawBufferPointer, _ envelope: JournalEnvelope, _ json: JSONReader,
        _ decoding: Decoding
    ) throws(DecisionError) -> [ListDecision] {
        try ListBatch.decisions(in: value, envelope, json, withEvents: decoding.withEvents)
    }

    package var isKept: Bool { isConfigured }
    package var isCheapToCopy: Bool { false }
}

extension MemberList: ManagedState {
    package var lease: Duration { policy.lease }
    package var leaseToProve: Duration? {
        index.leases.keys.first ?? (index.departing.isEmpty ? nil : policy.lease)
    }
    package var startOfOldestDelay: Timestamp? {
        index.departing.lazy.compactMap { nodes[$0]?.removal }.filter { $0.blocked == nil }
            .map(\.since).min()
    }
    package var limits: TimeLimits? {
        TimeLimits(removalDelay: policy.removalDelay, shortest: leaseToProve ?? policy.lease)
    }
    package var isBlind: Bool { blind != nil }
    package var reportLookBack: Duration { .zero }

    package var snapshotDistanceMin: Int { nodes.all.count }
    package var hasLargeDecisions: Bool { false }

    package var publishesInOrder: Bool { true }
    package var nodeNames: [NodeID] { nodes.all.map(\.name).sorted() }

    package var commandsToPublishAgain: [Outgoing] {
        outstandingCommands.map { ($0.id, ListCommandRecord($0, of: id).outgoing(correlation: "")) }
    }

    package func knows(_ node: NodeID) -> Bool { nodes[node] != nil }

    package func inputDeadline(of decision: ListDecision) -> Timestamp? {
        decision.memberChanges.compactMap { nodes[$0.node]?.removal?.due }.max()
            ?? decision.evidence.heartbeat
    }

    package func viewsChanged(by decision: ListDecision) -> [(node: NodeID, isForgotten: Bool)] {
        var changed = decision.changedViews
        // The policy says which nodes are watched.
        if decision.events.contains(where: \.configuresList) {
            changed += nodeNames.map { ($0, false) }
        }
        // The removed view may be the only one with the newest version, so another view is published again.
        if changed.contains(where: \.isForgotten), let other = nodes.all.first {
            changed.append((other.name, false))
        }
        return changed
    }
}
