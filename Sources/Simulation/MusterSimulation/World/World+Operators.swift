import MusterAgent
import MusterCore
internal import MusterFleet
internal import MusterLog
internal import MusterModel
import MusterState
internal import MusterTesting
internal import MusterWire

// Requests of people and their programs.

extension World {
    mutating func configure() {
        request(.configure(wantedPolicy), in: .milliseconds(300))
    }

    /// The policy that people finally want.
    var firstPolicy: PolicyPatch {
        var patch = PolicyPatch()
        patch.joinPolicy = .open
        if options.liars != nil {
            (patch.joinPolicy, patch.listed) = (.listed, nodes.map(\.identity.node))
        }
        patch.votersMin = options.votersMin
        patch.heartbeatInterval = paced(1500)
        patch.lease = paced(3000)
        patch.trustDelay = paced(2000)
        patch.removalDelay = paced(options.removalDelay.milliseconds)
        patch.stabilization = .milliseconds(1000)
        patch.observationInterval = paced(1500)
        patch.observationAgeMax = .milliseconds(4000)
        patch.learnersMax = 2
        patch.changeLimit = .milliseconds(5000)
        patch.transferLimit = .milliseconds(5000)
        patch.observeLimit = .milliseconds(3000)
        patch.startLimit = .milliseconds(5000)
        patch.copyLimit = .milliseconds(6000)
        patch.catchUpTimeout = .milliseconds(20_000)
        patch.backoffMin = .milliseconds(300)
        patch.backoffMax = .milliseconds(3000)
        patch.stallRetry = .milliseconds(8000)
        patch.setModes(.act)
        if options.replicas > 0 {
            patch.replicas = options.replicas
            patch.movesMax = 2
            patch.placement = .act
        }
        return patch
    }

    /// Changes the policy while there are faults. Afterwards the first policy returns.
    mutating func changePolicy() {
        if isCalm { return }
        var patch = PolicyPatch()
        switch dice.pick(4) {
        case 0: patch.votersMin = UInt32(1 + dice.pick(3))
        case 1: patch.removalDelay = paced(dice.one(of: [9000, 12_000, 20_000]))
        case 2:
            patch.setModes(dice.one(of: [.observe, .propose, .act]))
            if options.replicas > 0 { patch.placement = patch.join }
        default: patch.joinPolicy = dice.one(of: [.open, .listed])
        }
        request(.configure(patch))
    }

    mutating func request(
        _ action: Request.Action, _ overrides: [Request.Override] = [],
        risking groups: [String] = [],
        of cluster: ClusterID = World.cluster, in delay: Duration = .milliseconds(1)
    ) {
        var request = Request(
            id: RequestID(unchecked: "r\(requests)"), principal: Principal(unchecked: "ann"),
            reason: "simulated", validFor: .seconds(60), onlyAt: nil, overrides: overrides,
            action: action)
        request.riskedGroups = groups
        send(.request(request), of: cluster, from: "ann", in: delay)
    }

    /// An operator makes a request to the current leader.
    mutating func requestChangeOfLeader() {
        let group = dice.one(of: groups.keys)
        guard !isCalm, let model = groups[group], let leader = model.leader else { return }
        let voters = model.members.filter { $0.value.role == .voter && $0.key != leader }
        switch dice.pick(4) {
        case 0: request(.demote(node: leader))
        case 1:
            guard !voters.isEmpty else { return }
            let target = dice.one(of: voters.map(\.key))
            request(.transfer(group: group, to: target))
        default: request(.remove(node: leader))
        }
    }

    /// Rare requests: a node leaves or is forgotten, somebody else reports about it, a hold ends,
    /// or a proposal is approved.
    private mutating func makeRareRequest(_ node: NodeID) {
        switch dice.pick(8) {
        case 0:
            guard let index = machineIndex(of: node), nodes[index].process != nil else { return }
            give(index, .stop(leave: true, reason: "fewer are needed"), in: .milliseconds(1))
        case 1:
            let state = reference.state
            let gone = state.nodes.first { $0.value.liveness == .down && !state.isMember($0.key) }
            request(.forget(node: gone?.key ?? node))
        case 2, 3:
            let opinion = NodeOpinion(
                node: node, observer: Principal(unchecked: "watcher"), reason: "simulated")
            let isUp = dice.happens(perMille: 500)
            send(
                .fact(isUp ? .nodeReportedUp(opinion) : .nodeReportedDown(opinion)),
                from: "watcher", in: .milliseconds(1))
        case 4: request(.release(node: node))
        case 5, 6: askWrongly(node)
        default:
            guard let proposal = reference.state.proposals.last else {
                return request(.adopt(node: node))
            }
            request(.approve(proposal.id))
        }
    }

    /// Requests about the replicas on a node.
    private mutating func place(_ node: NodeID) {
        let other = dice.one(of: nodes).identity.node
        switch dice.pick(4) {
        case 0: request(.drain(node: node))
        case 1: request(other == node ? .place : .release(node: node))
        default: request(.move(group: dice.one(of: groups.keys), from: node, to: other))
        }
        if let interval = options.operatorInterval {
            add(.operators, in: dice.time(500, interval.milliseconds * 2))
        }
    }

    private mutating func askWrongly(_ node: NodeID) {
        switch dice.pick(5) {
        case 0: request(.approve(.init(1)))
        case 1:
            request(.transfer(group: GroupID(unchecked: "g9"), to: node))
        case 2: request(.extend(node: node, by: .seconds(1_000_000)))
        case 3:
            var patch = PolicyPatch()
            patch.votersMin = 0
            request(.configure(patch))
        default:
            // Repeats a request that was already answered.
            if requests > 0 { requests -= 1 }
            request(.remove(node: node))
        }
    }

    mutating func operate() {
        if isCalm { return }
        let node = dice.one(of: nodes).identity.node
        let lasting = dice.time(1000, 8000)
        if options.replicas > 0, dice.happens(perMille: 300) { return place(node) }
        switch dice.pick(20) {
        case 0:
            let isWilled = dice.happens(perMille: 300)
            request(.remove(node: node), isWilled ? [.frozen] : [])
        case 1:
            let role = dice.one(of: [Role.voter, .replica])
            request(.add(node: node, role: role, groups: .all, wipe: nil))
        case 2: request(.hold(node: node, lasting: lasting))
        case 3: request(.pause(lasting: lasting))
        case 4: request(.resume)
        case 5: request(.cancel(node: node))
        case 6: request(.promote(node: node))
        case 7: request(.demote(node: node))
        case 8, 9, 10:
            request(.transfer(group: dice.one(of: groups.keys), to: node))
        case 11, 12:
            let other = dice.one(of: nodes).identity.node
            request(.replace(node: node, with: other == node ? nil : other))
        case 13: request(.extend(node: node, by: lasting))
        case 14: request(.retry(node: node))
        default: makeRareRequest(node)
        }
        if let interval = options.operatorInterval {
            add(.operators, in: dice.time(500, interval.milliseconds * 2))
        }
    }
}

extension PolicyPatch {
    mutating func setModes(_ mode: Policy.Mode) {
        self.join = mode
        self.promotion = mode
        self.removal = mode
        self.replacement = mode
    }
}
