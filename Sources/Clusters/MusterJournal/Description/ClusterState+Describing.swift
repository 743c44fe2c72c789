import MusterList
package import MusterModel
import MusterWire

// Commands, the console and the metrics read every cluster as a `ClusterState`. For a list, that state is
// only a copy of the list's values: no event is applied to it, and no rule decides on it.

extension ClusterState {
    init(describing list: MemberList) {
        self.init(describing: list, only: list.nodes.all.map(\.name))
        describeAnswers(of: list)
    }

    /// An excerpt: it has no other nodes than these, and no answers to requests.
    init(describing list: MemberList, only names: [NodeID]) {
        self.init(id: list.id, genesis: list.head.hash)
        for name in names.sorted() {
            guard let node = list.nodes[name] else { continue }
            _ = nodes.append(name, NodeState(describing: node))
        }
        describeControls(of: list)
        describeProgress(of: list)
    }

    /// Copies what a decision may have changed.
    mutating func describe(_ list: MemberList, after decision: ListDecision) {
        guard let names = decision.changedNodes else {
            return self = ClusterState(describing: list)
        }
        for name in names { nodes[name] = list.nodes[name].map(NodeState.init(describing:)) }
        if decision.events.contains(where: { $0.nodeName == nil }) {
            describeControls(of: list)
            describeAnswers(of: list)
        }
        describeProgress(of: list)
    }

    /// What only the events of the whole list change.
    private mutating func describeControls(of list: MemberList) {
        policy = Policy(describing: list.policy)
        (pauses, trail) = (list.pauses, list.trail)
        restoredAt = list.restoredAt
        blind = list.blind.map { Blind(since: $0.since, why: $0.why) }
    }

    private mutating func describeAnswers(of list: MemberList) {
        requests = list.answers.map { answer in
            switch answer.outcome {
            case .accepted: RequestRecord(id: answer.request, outcome: .accepted)
            case .rejected(let why):
                RequestRecord(id: answer.request, outcome: .rejected(Refusal(describing: why)))
            case .completed: RequestRecord(id: answer.request, outcome: .completed)
            case .failed(let why):
                RequestRecord(id: answer.request, outcome: .failed(Refusal(describing: why)))
            }
        }
    }

    private mutating func describeProgress(of list: MemberList) {
        (head, at, next) = (list.head, list.at, list.next)
        (membershipVersion, forgotten) = (list.version, list.forgotten)
        proposals = list.proposals.open.map {
            Proposal(
                id: $0.id, rule: $0.automation.rule, node: $0.node,
                action: $0.automation.action(on: $0.node),
                since: $0.since, withheld: $0.withheld.map(Refusal.init(describing:)))
        }
        proposalsPast = list.proposals.ended.map {
            Proposal.Past(id: $0.id, why: Refusal(describing: $0.why))
        }
        var description = ListDescription()
        description.origin = list.origin.map { .init(sameAs: $0, otherwise: .empty) }
        (description.awaitsConfirmation, description.outageEnd) = (
            list.awaitsConfirmation, list.outageEnd
        )
        description.raftReport = list.groupReport.map { .init(node: $0.node, at: $0.at) }
        (description.hasOutage, description.memberCount) = (list.hasOutage, list.index.memberCount)
        (description.unreplacedCount, description.founded) = (list.unreplacedCount, list.founded)
        description.policy = list.policy
        memberList = description
    }

    /// The heartbeat as it enters the evidence of a reader; nil if it does not count in this cluster.
    package func admitting(_ heartbeat: Heartbeat) -> Heartbeat? {
        guard hasMemberList else { return heartbeat.isShort ? nil : heartbeat }
        guard let known = nodes[heartbeat.identity.node],
            known.listing.node?.isMeant(by: heartbeat.mark) == true
        else { return nil }
        return Heartbeat(identity: known.identity, boot: .unknown, copies: heartbeat.copies)
    }
}

extension ListDecision {
    /// The nodes whose description it changes; nil if that may be any node.
    var changedNodes: [NodeID]? {
        if cause.aboutManager != nil { return nil }
        var names: [NodeID] = []
        for event in events {
            if event.configuresList || event == .list(.ended) { return nil }
            if let name = event.nodeName, name != names.last { names.append(name) }
        }
        return names
    }
}

extension ListEvent {
    fileprivate var nodeName: NodeID? { if case .node(let name, _) = self { name } else { nil } }
}

extension NodeState {
    fileprivate init(describing node: ListedNode) {
        self.init(node.profile.announcement(of: node.name), at: node.started)
        (liveness, livenessSince) = (
            Liveness(sameAs: node.liveness, otherwise: .down), node.livenessSince
        )
        (seenUp, leaving, isAdmitted) = (node.seenUp, node.isLeaving, node.isMember)
        (staysByRequest, trail) = (node.staysByRequest, node.trail)
        (ordinaryHolds, endedHolds) = (node.holds, node.endedHolds)
        refused = node.refusal.map(Refusal.init(describing:))
        if let since = node.leavingSince {
            onsets = NodeOnsets()
            onsets?.leaving = since
        }
        if let deadline = node.removal {
            removal = PendingRemoval(
                store: identity.store, since: deadline.since, due: deadline.due)
            removal?.blocked = deadline.blocked.map(Refusal.init(describing:))
        }
        listing = Listing(describing: node)
    }
}

extension Listing {
    fileprivate init(describing node: ListedNode) {
        self.init()
        (memberSince, isSynced, isExcluded) = (node.memberSince, node.isSynced, node.isExcluded)
        (failure, requests, self.node) = (node.failure, node.requests, node)
        copy = node.copy.map { open in
            let command = Command(describing: .syncGroup(open.order), of: node.name, at: open.since)
            return IssuedCommand(id: open.id, command: command, issued: open.since)
        }
        departure = node.departure.map {
            Tombstone(
                node: node.name, reason: .init(sameAs: $0.why, otherwise: .request), at: $0.at,
                stopped: false)
        }
    }
}
