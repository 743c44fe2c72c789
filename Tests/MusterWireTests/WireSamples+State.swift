import MusterCore
import MusterModel
import MusterState
import MusterWire

extension Sample {
    static func step(_ name: Step.Name, _ phase: Step.Phase, full: Bool = true) -> Step {
        var step = Step(name: name, since: time(5))
        step.phase = phase
        guard full else { return step }
        step.attempt = 3
        step.notBefore = time(9)
        step.blocked = refusal
        step.added = true
        step.voter = true
        step.misses = 2
        return step
    }

    static let outstanding: IssuedCommand = {
        var outstanding = IssuedCommand(
            id: commandID, command: command(.removeMember), issued: time(3))
        outstanding.succeeded = time(4)
        outstanding.observeAsked = time(5)
        return outstanding
    }()

    static let change: Change = {
        var change = Change(
            kind: .join, node: n3, store: store(3), reason: .request, principal: alice,
            requests: [request], role: .voter, groups: .list([g2, g1]), overrides: [.damped],
            began: time(1), correlation: "c-1")
        change.phase = .stalled(refusal, retryAt: time(600_000))
        change.oldSteps.whole = step(.clear, .failed(refusalLeast))
        change.oldSteps.byGroup[g1] = step(.learner, .issued(outstanding))
        change.oldSteps.byGroup[g2] = step(.catchUp, .ready, full: false)
        return change
    }()
    static let sagaRollingBack: Change = {
        var change = Change(
            kind: .replace, node: n1, store: store(1), reason: .replaced, principal: nil,
            requests: [], role: .replica, groups: .all, overrides: [], began: time(1),
            correlation: "")
        change.phase = .old(.rollingBack(refusalLeast))
        change.newcomer = Change.NodeOnDisk(node: n3, store: store(3))
        change.oldSteps.byGroup[g1] = step(.takeBack, .inDoubt(outstanding))
        return change
    }()

    static let evidence: Evidence = {
        var evidence = Evidence()
        evidence.nodes[n1] = NodeEvidence(
            identity: NodeIdentity(node: n1, store: store(1), start: Incarnation(3)),
            boot: store(98),
            heard: heard(17), copies: [])
        evidence.nodes[n3] = NodeEvidence(
            identity: identity, boot: store(99), heard: heard(18),
            copies: [
                .init(
                    progress: CopyProgress(group: g1, bytes: 1 << 40, bytesTotal: 1 << 41),
                    moved: time(2)),
                .init(progress: CopyProgress(group: g2, bytes: 0, bytesTotal: nil), moved: time(3)),
            ])
        evidence.nodes.update(n3) {
            $0.rival = .init(
                store: store(4), start: Incarnation(6), boot: store(97), heard: heard(14))
        }
        var group = GroupEvidence()
        group.view = .init(
            heard: heard(16),
            leader: NodeIdentity(node: n1, store: store(1), start: Incarnation(3)),
            term: Term(7), view: view, commitBefore: LogIndex(90_000))
        group.termMax = Term(8)
        group.since = time(-5)
        group.until = Timestamp(milliseconds: 1_767_225_600_500)
        group.gapMax = .milliseconds(2100)
        var member = MemberEvidence()
        member.outOfContactSince = time(-4)
        member.caughtUpSince = time(-3)
        member.progressed = time(-2)
        member.own = .init(
            identity: identity, state: .learner, applied: LogIndex(5), heard: heard(15))
        group.members[n2] = MemberEvidence()
        group.members[n3] = member
        evidence.groups[g1] = group
        evidence.groups[g2] = GroupEvidence()
        evidence.newest = heard(18)
        evidence.gap = .init(from: time(-90), to: time(-1))
        evidence.behind = heard(17)
        return evidence
    }()

    /// At least one event of each type.
    static let events =
        firstEvents + laterEvents + seatEvents + historyEvents + spaceEvents + logEvents
        + inventoryEvents + gateEvents + permitEvents + copyEvents + authorityEvents
        + endOfRisks + listEvents + claimEvents + settingsEvents
    static let logEvents: [Event] = [.node(.logAccepted(n3))]

    /// The events of the first release. Their golden file never changes.
    static let firstEvents: [Event] =
        clusterEvents + nodeEvents + groupEvents + changeEvents + stepEvents + keepingEvents

    static let seatEvents: [Event] = {
        let (who, step) = (change.own, Step(name: .remove, since: change.began))
        let seats = [
            Seat(who, in: nil, .stopped, owner: nil, step: Step(name: .stop, since: change.began)),
            Seat(who, in: g1, .out, instead: n1, owner: .change(n3), step: step),
        ]
        let moved = Seat(who, in: g1, .voter, instead: n3, owner: .move(g1), step: step)
        return [.old(.seatsDerived(seats)), .seats(.wanted([moved], of: n3))]
    }()

    static let incarnation = GroupIncarnation(unchecked: "1767225600000")
    private static let stray = Stray(
        group: g1, term: Term(9),
        configuration: GroupState.Configuration(
            version: version, members: [Member(node: n3, store: store(4), role: .voter)],
            pending: false),
        since: time(4))

    static let historyEvents: [Event] = {
        var remove = command(.removeMember)
        remove.incarnation = incarnation
        return [
            .group(.recreated(g1)), .group(.incarnationObserved(g1, incarnation)),
            .node(.strayObserved(n3, stray)), .node(.strayEnded(n3, g1)),
            .node(.strayAccepted(n3, g1)), .command(.issued(remove, proofs: [])),
        ]
    }()

    /// A group with an incarnation, whose member n1 is on a disk that its node does not have any more.
    static let historyState: ClusterState = {
        var state = ClusterState(id: cluster, genesis: hash(1))
        state.nodes[n1] = NodeState(upLeast, at: time(1)).named(n1)
        state.nodes.update(n1) { $0.strays = [stray] }
        state.groups.update(g1, default: GroupState()) {
            $0.incarnation = incarnation
            $0.configuration = GroupState.Configuration(
                version: version, members: [Member(node: n1, store: store(9), role: .voter)],
                pending: false)
        }
        state.breaks = [
            HistoryReset(group: g2, at: time(2), ended: nil),
            HistoryReset(group: g1, at: time(3), ended: GroupIncarnation(unchecked: "first")),
        ]
        return state
    }()

    static let laterEvents: [Event] = [
        .cluster(.forgotten), .node(.problemsChanged(n3, [problem, problemLeast])),
        .node(.drained(n3, by: alice)), .move(.started(g1, move, proofs: [proof])),
        .old(.moveRollingBack(g1, refusal)), .move(.ended(g1, nil)), .move(.ended(g1, refusal)),
        .change(.started(wiping, proofs: [])), .group(.replicasAsked(g1, 5)),
        .group(.replicasAsked(g1, nil)),
    ]

    /// The data on the disk of the joining node may be deleted.
    private static let wiping: Change = {
        var clear = outstanding
        clear.command = command(.prepareNode, full: false)
        clear.command.wipes = true
        var change = Self.change
        change.oldSteps.whole = step(.clear, .issued(clear))
        change.wipes = true
        return change
    }()

    static let move = Move(change: sagaRollingBack, why: .lost)

    static let problem = NodeProblem(
        untyped: .noSpace, group: g1, "the quota is used up", advice: "raise it", since: time(3))
    static let problemLeast = NodeProblem(untyped: .diskSlow, "")

    /// What the first release did not know.
    static let laterState: ClusterState = {
        var state = ClusterState(id: cluster, genesis: hash(1))
        state.nodes[n1] = NodeState(upLeast, at: time(1)).named(n1)
        state.nodes.update(n1) {
            $0.problems = [problem]
            $0.isAdmitted = true
            $0.drained = time(7)
        }
        state.groups[g1] = GroupState()
        state.groups.update(g1) {
            $0.move = move
            $0.ownReplicas = 5
            $0.setback = FailedMove(node: n1, refusal: refusal, until: time(600_000))
        }
        return state
    }()

    static let blindness = Blindness(kind: .fleet, count: 30, of: 90)
    static let interval = Claim(
        since: time(1), until: time(3_600_001), principal: alice, reason: "new disk")
    private static let action = Request.Action.add(
        node: n3, role: .voter, groups: .list([g2, g1]), wipe: store(2))

    private static let keepingEvents: [Event] = [
        .cluster(.blinded(blindness)),
        .cluster(.blinded(Blindness(kind: .lag, count: 12_000, of: 10_000))),
        .cluster(.sighted), .cluster(.paused(interval)), .cluster(.resumed(why: .expired)),
        .node(.held(n3, interval)), .node(.released(n3, why: .request)), .node(.forgotten(n3)),
        .proposal(.withheld(.promotion, n3, action, refusal, proofs: [proof])),
        .proposal(.proposed(.removal, n3, .remove(node: n3), proofs: [])),
        .proposal(.ended(.join, n3, refusal)), .proposal(.ended(.replacement, n3, nil)),
    ]

    private static let clusterEvents: [Event] = [
        .cluster(.policyConfigured(policy)), .cluster(.identified(engine)),
        .cluster(.timeGap(from: time(1), to: time(2), why: .clock)),
        .cluster(.frozen(silent: [n1, n3])), .cluster(.calmed),
        .cluster(.thawed), .request(.accepted(request, n3)), .request(.accepted(request, nil)),
        .request(.rejected(request, refusal, proofs: [proof, proofLeast])),
        .request(.rejected(request, refusalLeast, proofs: [])),
        .request(.completed(request, refusal)),
        .request(.completed(request, nil)),
    ]

    private static let nodeEvents: [Event] = [
        .node(.started(up, replaced: store(2))), .node(.started(upLeast, replaced: nil)),
        .node(.groupsChanged(n3, version: 5, groups: up.groups)),
        .node(.groupsAdded(identity, version: 5, listed)),
        .node(.stopAnnounced(n3)),
        .node(.leaveAnnounced(n3, reason: "decommissioned")),
        .node(.suspected(n3, lastHeard: time(3), by: alice)),
        .node(.suspected(n3, lastHeard: time(3), by: nil)), .node(.down(n3, lastHeard: time(3))),
        .node(.returned(n3)), .node(.seenUp(n3, by: alice)),
        .node(.refused(n3, store: store(3), refusal: refusal)),
        .node(.identityConflict(n3, refusal)), .node(.conflictEnded(n3)),
        .node(.matchNoted(n3, store: store(3), matches: [match])),
        .node(.joinRefused(n3, store: store(3), refusal)),
        .node(.joined(n3)), .node(.removed(n3, store: store(3), reason: .silence)),
    ]

    private static let groupEvents: [Event] = [
        .group(.leaderObserved(g1, leader: n1, term: Term(7))),
        .group(.configurationObserved(g1, version: version, members: members, pending: true)),
        .group(.driftDetected(g1, appeared: [n1], vanished: [n2], changed: [n3])),
        .group(.driftDetected(g1, appeared: [], vanished: [], changed: [])),
        .group(.configurationDisputed(g1, version: version, members: members)),
        .group(.deleted(g2)),
        .group(.desiredChanged(g1, 3)), .node(.syncChanged(n3, g1, .notStarted)),
        .node(.syncChanged(n3, g1, .syncing(source: n1, since: time(4)))),
        .node(.syncChanged(n3, g1, .synced(LogIndex(91_000)))),
        .node(.syncChanged(n3, g1, .failed("disk full", attempts: 2))),
    ]

    private static let changeEvents: [Event] = [
        .removal(.scheduled(n3, store: store(3), due: time(300_000))),
        .removal(.rescheduled(n3, due: time(600_000), why: .extended)),
        .removal(.cancelled(n3, why: .contact)), .removal(.blocked(n3, refusal, proofs: [proof])),
        .change(.started(change, proofs: [proof])), .change(.started(sagaRollingBack, proofs: [])),
        .old(.sagaRollingBack(n3, refusal)), .change(.stalled(n3, refusal, retryAt: time(600_000))),
        .old(.sagaResumed(n3)), .change(.superseded(n3, by: .leave)), .change(.ended(n3, refusal)),
        .change(.ended(n3, nil)),
    ]

    private static let stepEvents: [Event] =
        [
            .step(.started(n3, g1, .seed)), .step(.started(n3, nil, .stop)),
            .step(.blocked(n3, g1, refusal, proof: proof)),
            .step(.blocked(n3, nil, refusal, proof: nil)),
            .command(.reported(commandID, n3, g1)), .command(.reported(commandID, n3, nil)),
            .command(.failed(commandID, n3, g1, failure, notBefore: time(2000))),
            .command(.inDoubt(commandID, n3, g1)),
            .command(.doubtResolved(commandID, n3, g1, effect: true)),
            .step(.done(n3, g1, .promote, next: .done)), .step(.done(n3, nil, .done, next: nil)),
            .step(.failed(n3, g1, .learner, refusal)),
            .command(.observationAsked(command(.observeGroup))),
            .command(
                .issued(
                    command(.startMember(index: nil, minTerm: nil, votedFor: nil), full: false),
                    proofs: [])),
            .command(.issued(command(.addMember(as: .nonVoter)), proofs: [proof, proofLeast])),
        ] + actions.map { .command(.issued(command($0), proofs: [proof])) }

    static let manager = ManagerIdentity(id: store(1000), version: "0.1.0")

    static func decision(_ cause: Decision.Cause, _ events: [Event], full: Bool) -> Decision {
        Decision(
            at: time(0), cause: cause,
            considered: full
                ? [
                    Position(TopicPartition(.events, 0), Offset(18)),
                    Position(TopicPartition(.requests, 3), Offset(0)),
                ] : [],
            evidence: full ? evidence : nil, principal: full ? alice : nil,
            correlation: full ? "c-1" : "", manager: manager, events: events)
    }

    static let state: ClusterState = {
        var state = ClusterState(id: cluster, genesis: hash(1))
        state.head = Head(sequence: SequenceNumber(1844), hash: hash(5))
        state.at = time(0)
        state.next[TopicPartition(.events, 3)] = Offset(18)
        state.next[TopicPartition(.requests, 3)] = Offset(2)
        state.membershipVersion = MembershipVersion(18)
        state.policy = policy
        state.engine = engine
        state.nodes[n1] = NodeState(upLeast, at: time(1)).named(n1)
        state.nodes[n3] = fullNode
        var group = GroupState()
        group.leader = n1
        group.term = Term(7)
        group.configuration = .init(version: version, members: members, pending: true)
        group.disputed = version
        group.closedAt = version
        group.desired = 3
        group.trail.append(SequenceNumber(1840))
        state.groups[g1] = group
        state.groups[g2] = GroupState()
        state.changes[n1] = sagaRollingBack
        state.changes[n3] = change
        state.tombstones[store(2)] = Tombstone(
            node: n3, reason: .request, at: time(1), stopped: false)
        state.requests = [
            RequestRecord(id: request, outcome: .accepted),
            RequestRecord(id: RequestID(unchecked: "r-18"), outcome: .rejected(refusal)),
            RequestRecord(id: RequestID(unchecked: "r-2"), outcome: .completed),
            RequestRecord(id: RequestID(unchecked: "r-3"), outcome: .failed(refusalLeast)),
        ]
        var freeze = ClusterState.Freeze(since: time(3), silent: [n1, n3])
        freeze.calmSince = time(4)
        state.freeze = freeze
        state.pauses[nil] = interval
        state.blind = ClusterState.Blind(since: time(2), why: blindness)
        state.proposals = [
            Proposal(
                id: SequenceNumber(1800), rule: .promotion, node: n3, action: action,
                since: time(-3), withheld: refusal),
            Proposal(
                id: SequenceNumber(1801), rule: .removal, node: n3,
                action: .remove(node: n3), since: time(-2), withheld: nil),
        ]
        state.forgotten = [NodeID(unchecked: "n8")]
        state.proposalsPast = [
            Proposal.Past(id: SequenceNumber(1799), why: refusalLeast)
        ]
        state.heard = time(-2)
        state.gapHandled = time(-1)
        state.trail.append(SequenceNumber(3))
        state.trail.append(SequenceNumber(1844))
        return state
    }()

    private static let fullNode: NodeState = {
        var node = NodeState(up, at: time(2))
        node.liveness = .suspect
        node.livenessSince = time(3)
        node.seenUp = time(1)
        node.returned = time(1)
        node.stopAnnounced = true
        node.leaving = true
        node.roleIsSet = true
        node.ordinaryHolds[nil] = interval
        node.flaps = FlapScore(points: 3100, since: time(2), isFlapping: true)
        node.conflict = refusal
        node.conflictStart = Incarnation(7)
        node.regressed = refusalLeast
        node.notes = [NotedMatch(match, noted: time(2))]
        node.removedFrom = [g1, g2]
        node.staysByRequest = true
        node.sync[g1] = .syncing(source: n1, since: time(4))
        node.sync[g2] = .notStarted
        var removal = PendingRemoval(store: store(3), since: time(5), due: time(300_000))
        removal.blocked = refusalLeast
        node.removal = removal
        node.refused = refusalLeast
        node.trail.append(SequenceNumber(1843))
        node.trail.append(SequenceNumber(1844))
        return node
    }()
}

extension NodeState {
    fileprivate func named(_ node: NodeID) -> NodeState {
        var copy = self
        copy.identity.node = node
        return copy
    }
}
