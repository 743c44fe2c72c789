import MusterList
import MusterModel

extension MemberList {
    /// The list that a state stands for. That is a list of 0.46.0, a description, or a cluster that is
    /// about to become a list, and brings its settings, its pauses and its nodes along.
    init(translating state: ClusterState) {
        self.init(id: state.id, genesis: state.head.hash)
        (head, at, next, trail) = (state.head, state.at, state.next, state.trail)
        (version, restoredAt) = (state.membershipVersion, state.restoredAt)
        isConfigured = state.policy?.membership == .events
        if let known = state.policy { policy = ListPolicy(translating: known) }
        if !isConfigured {
            // Raft's defaults say nothing about a list, and its versions were never announced.
            (policy.sync, policy.liveness) = (nil, .auto)
            policy.restrictsJoins =
                policy.restrictsJoins
                && (!policy.listed.isEmpty || state.kindChoice == .openToListed)
            if state.kindChoice != nil, state.forgotten.isEmpty { version = MembershipVersion(0) }
        }
        nodes = NodeTable(state.nodes.values.map { $0.listing.node ?? ListedNode(translating: $0) })
        (pauses, forgotten) = (state.pauses, state.forgotten)
        blind = state.blind.map { Blind(since: $0.since, why: $0.why) }
        answers = state.requests.map { Answer($0.id, ListEvent.OfRequest($0.outcome)) }
        proposals.open = state.proposals.map {
            .init(
                id: $0.id, .init($0.rule), of: $0.node, since: $0.since,
                withheld: $0.withheld.map { ListRefusal($0) })
        }
        proposals.ended = state.proposalsPast.map { .init(id: $0.id, why: ListRefusal($0.why)) }
        if let description = state.memberList { take(description) }
        rebuildIndex()
        unreplacedCount = state.memberList?.unreplacedCount ?? index.absentCount
    }

    private mutating func take(_ description: ListDescription) {
        origin = description.origin.map { Origin(sameAs: $0, otherwise: .empty) }
        (awaitsConfirmation, outageEnd) = (description.awaitsConfirmation, description.outageEnd)
        (policy, founded) = (description.policy ?? policy, description.founded)
        groupReport = description.raftReport.map { GroupReport(node: $0.node, at: $0.at) }
        recentEvents = RecentEvents(oldestFirst: description.recentEvents)
        announcements = description.announcements.map { issued in
            let change = MemberChange(issued.command)
            let isRemoval = issued.command.action == .removeMember
            return ListCommand(
                issued.id, issued.command.node,
                isRemoval ? .removeMember(change) : .addMember(change))
        }
    }
}

extension ListedNode {
    fileprivate init(translating node: NodeState) {
        self.init(node.identity.node, at: node.started)
        profile = NodeProfile(
            node.identity, isBlank: node.blank, role: node.role, address: node.address,
            zone: node.zone)
        (liveness, livenessSince) = (
            Liveness(sameAs: node.liveness, otherwise: .down), node.livenessSince
        )
        leavingSince = node.leaving ? node.onsets?.leaving ?? node.livenessSince : nil
        (seenUp, staysByRequest, trail) = (node.seenUp, node.staysByRequest, node.trail)
        (holds, endedHolds) = (node.ordinaryHolds, node.endedHolds)
        refusal = node.refused.map { ListRefusal($0) }
        if let pending = node.removal {
            removal = Deadline(since: pending.since, due: pending.due)
            removal?.blocked = pending.blocked.map { ListRefusal($0) }
        }
        let listing = node.listing
        (memberSince, isSynced, isExcluded) = (
            listing.memberSince, listing.isSynced, listing.isExcluded
        )
        (failure, requests) = (listing.failure, listing.requests)
        copy = listing.copy.map {
            OpenCopy(id: $0.id, order: CopyOrder($0.command), since: $0.issued)
        }
        departure = listing.departure.map {
            Departure(at: $0.at, why: RemovalReason(sameAs: $0.reason, otherwise: .request))
        }
    }
}

extension ListEvent.OfRequest {
    fileprivate init(_ outcome: RequestRecord.Outcome) {
        switch outcome {
        case .accepted: self = .accepted
        case .rejected(let refusal): self = .rejected(ListRefusal(refusal))
        case .completed: self = .completed
        case .failed(let refusal): self = .failed(ListRefusal(refusal))
        }
    }
}
