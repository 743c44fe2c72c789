internal import MusterJournal
internal import MusterList
internal import MusterModel
internal import MusterState

/// What the earlier decisions of one cluster have told about its members. See `MemberTransitions`.
struct MembershipMemory {
    typealias Motive = MemberTransition.Motive

    private var roles: [NodeID: MemberTransition.Role] = [:]
    /// The groups whose members are known.
    private var groups: Set<GroupID> = []
    /// The plan of a change that has failed stays, because its last command may still take effect.
    private var plans: [NodeID: Plan] = [:]
    /// The last reason that was given for a node's leave or its being down.
    private var lastWords: [NodeID: String] = [:]
    /// The nodes of a list that an event has last made down, and not their silence.
    private var reportedDown: Set<NodeID> = []

    /// The motives that a change gives for the coming and the going of one node.
    private struct Plan {
        var arrival: Motive?
        var departure: Motive?
        /// A change that is started again, such as after a stall, has the same values here.
        var began: Timestamp?
        var reason: Change.Reason?
    }

    /// What the events of one decision say.
    private struct Hints {
        /// The nodes whose membership may have changed.
        var nodes: Set<NodeID> = []
        /// Motives that take precedence over plans.
        var motives: [NodeID: Motive] = [:]
        /// For a transition that nothing else explains.
        var fallback: Motive?
        /// The nodes whose change is complete.
        var done: [NodeID] = []
    }

    mutating func transitions(
        _ entry: HistoryEntry, _ state: AnyCluster, _ author: RequestAuthor?
    )
        -> [MemberTransition]
    {
        var hints = Hints(nodes: Set(entry.left))
        for event in entry.decision.events { note(event, by: author, state, &hints) }
        var found: [MemberTransition] = []
        for node in hints.nodes.sorted() {
            let (before, after) = (roles[node], Self.role(of: node, in: state))
            if before == after { continue }
            roles[node] = after
            var motive = motive(of: node, isGoing: after == nil, hints, state)
            if after == nil, let words = lastWords.removeValue(forKey: node), motive.reason.isEmpty,
                [.leave, .silence, .nodeDown].contains(motive.cause)
            {
                motive.reason = words
            }
            found.append(MemberTransition(node: node, before: before, after: after, motive: motive))
        }
        for node in hints.done where state.raft?.nodeWithChange(involving: node) == nil {
            plans[node] = nil
        }
        return found
    }

    private static func role(of node: NodeID, in cluster: AnyCluster) -> MemberTransition.Role? {
        guard let state = cluster.raft else {
            return cluster.list?.nodes[node]?.isMember == true ? .member : nil
        }
        guard state.isMember(node) else { return nil }
        if state.isPlaced { return .member }
        return state.roleCounts(of: node).votes > 0 ? .voter : .learner
    }

    private func motive(of node: NodeID, isGoing: Bool, _ hints: Hints, _ state: AnyCluster)
        -> Motive
    {
        if let motive = hints.motives[node] { return motive }
        let plan = plans[node]
        if isGoing {
            let undoneJoin = plan?.arrival.map { _ in Motive(.cancelled) }
            return plan?.departure ?? hints.fallback ?? undoneJoin ?? Motive(.external)
        }
        return plan?.arrival ?? hints.fallback ?? plan?.departure
            ?? Motive(state.raft?.isPlaced == true ? .policy : .external)
    }

    // MARK: Events

    private mutating func note(
        _ event: Event, by author: RequestAuthor?, _ state: AnyCluster, _ hints: inout Hints
    ) {
        switch event {
        // Rule 10.1: the first member of a list sets a policy without a request.
        case .cluster(.policyConfigured) where author == nil && state.list != nil: break
        case .cluster(.policyConfigured), .cluster(.forgotten):
            hints.nodes.formUnion(roles.keys)
            hints.nodes.formUnion(state.either({ $0.nodes.all.map(\.name) }, { $0.nodes.keys }))
            for node in hints.nodes { hints.motives[node] = Motive(.request, by: author) }
        case .group(let event): note(event, by: author, &hints)
        case .node(let event): note(event, by: author, &hints)
        case .list(let event): note(event, by: author, &hints)
        case .change(.started(let change, _)): plan(change, by: author)
        case .change(.ended(let node, nil)): hints.done.append(node)
        default: break
        }
    }

    private mutating func note(_ event: GroupEvent, by author: RequestAuthor?, _ hints: inout Hints)
    {
        switch event {
        case .configurationObserved(let group, _, let members, _):
            hints.nodes.formUnion(members.lazy.map(\.node))
            if groups.insert(group).inserted { hints.fallback = Motive(.founder) }
        case .driftDetected(_, let appeared, let vanished, let changed):
            for node in appeared + vanished + changed { hints.motives[node] = Motive(.external) }
        case .deleted(let group), .recreated(let group):
            groups.remove(group)
            hints.fallback = Motive(.groupDeleted, by: author)
        default: break
        }
    }

    private mutating func note(_ event: NodeEvent, by author: RequestAuthor?, _ hints: inout Hints)
    {
        switch event {
        case .started(let up, _):
            hints.nodes.insert(up.identity.node)
            lastWords[up.identity.node] = nil
        case .down(let node, _, _):
            if reportedDown.remove(node) != nil { lastWords[node] = nil }
        case .leaveAnnounced(let node, let reason): lastWords[node] = reason
        case .joined(let node):
            hints.nodes.insert(node)
            hints.done.append(node)
        case .removed(let node, _, let reason):
            hints.nodes.insert(node)
            hints.done.append(node)
            hints.fallback = Motive(MemberTransition.Cause(reason), by: author)
        case .forgotten(let node):
            hints.nodes.insert(node)
            hints.motives[node] = Motive(author == nil ? .policy : .request, by: author)
            hints.done.append(node)
            lastWords[node] = nil
        default: break
        }
    }

    private mutating func note(
        _ event: DescribedListEvent, by author: RequestAuthor?, _ hints: inout Hints
    ) {
        switch event {
        case .wentDown(let node, let reason):
            lastWords[node] = reason
            reportedDown.insert(node)
        case .joinRequested(let node, _): plans[node] = Plan(arrival: Motive(.request, by: author))
        case .joinAbandoned(let node): plans[node] = nil
        case .dataGained(let node, let how) where how != .copied:
            hints.motives[node] = Motive(.founder, by: author)
        case .memberAdded(let command):
            hints.nodes.insert(command.node)
            hints.done.append(command.node)
            hints.fallback = Motive(author == nil ? .policy : .request, by: author)
            lastWords[command.node] = nil
        case .memberRemoved(let command, let why):
            hints.nodes.insert(command.node)
            let isReported = reportedDown.remove(command.node) != nil && why == .silence
            hints.motives[command.node] = Motive(isReported ? .nodeDown : .init(why), by: author)
        default: break
        }
    }

    private mutating func plan(_ change: Change, by author: RequestAuthor?) {
        let own = Motive(MemberTransition.Cause(change.reason), by: author)
        let replacement = Motive(.replacement, by: author)
        func set(_ node: NodeID, arrival: Motive? = nil, departure: Motive? = nil) {
            // The first requester of a change counts, not whoever retries it.
            if let plan = plans[node], plan.began == change.began, plan.reason == change.reason,
                (plan.arrival == nil) == (arrival == nil)
            {
                return
            }
            plans[node] = Plan(
                arrival: arrival, departure: departure, began: change.began, reason: change.reason)
        }
        switch change.kind {
        case .join, .promote, .demote: set(change.node, arrival: own)
        case .remove, .leave: set(change.node, departure: own)
        case .replace where change.isInPlace:
            set(change.node, arrival: replacement, departure: replacement)
        case .replace:
            set(change.node, departure: change.reason == .silence ? own : replacement)
            if let successor = change.newcomer { set(successor.node, arrival: replacement) }
        case .transfer: break
        }
    }
}

extension MemberTransition.Cause {
    fileprivate init(_ reason: Change.Reason) {
        self =
            switch reason {
            case .request: .request
            case .policy: .policy
            case .silence: .silence
            case .leave: .leave
            case .replaced: .replacement
            }
    }

    fileprivate init(_ reason: Tombstone.Reason) {
        self =
            switch reason {
            case .request: .request
            case .external: .external
            case .silence: .silence
            case .leave: .leave
            case .replaced: .replacement
            }
    }
}
