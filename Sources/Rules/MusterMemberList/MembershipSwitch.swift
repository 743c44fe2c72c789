package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 10.11: may a cluster change the source of its membership?
package struct MembershipSwitch: ListComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events that have to come before the new policy.
    package func events(before new: Policy, by request: RequestID) throws(RefusalError) -> [Event] {
        if new.membership == .events, new.sync == .copy, !hasData, list.index.memberCount > 1 {
            throw RefusalError(
                .invalidPolicy(
                    "the members have joined without a copy, so nothing shows that they have the same data; adopt them in a new cluster instead"
                ))
        }
        if new.membership == policy.membership { return [] }
        switch new.membership {
        case .events:
            let hasRaftNodes = nodes.hasValue {
                !$0.groups.isEmpty || $0.isAdmitted || $0.hasPermit
            }
            guard groups.isEmpty, changes.isEmpty, !hasRaftNodes else {
                throw RefusalError(
                    .invalidPolicy(
                        "the cluster has Raft groups, whose members lifecycle events cannot decide")
                )
            }
            return cluster.waiting.flatMap {
                $0.rejectionEvents(.supersededBy(nil, request.text)).all
            }
                + (cluster.freeze == nil ? [] : [.cluster(.thawed)])
        case .raft:
            guard list.index.memberCount == 0 || list.raftReport != nil else {
                throw RefusalError(
                    .invalidPolicy(
                        "the cluster has members from lifecycle events, and no node reports a Raft group"
                    ))
            }
            // The nodes have to announce themselves again, with their full identity.
            return nodes.values.flatMap { node in
                var decision = NodeDecision(node, situation)
                decision.failRequests(.supersededBy(decision.name, request.text))
                return decision.events + [.node(.forgotten(decision.name))]
            }
        }
    }
}
