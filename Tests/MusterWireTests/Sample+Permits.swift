import MusterModel

// Permits, the engine's check, and requests that wait.
extension Sample {
    static let harm = Harm(.pause, kind: "classic queue", names: ["jobs", "mail"])
    static let serverRun = ServerRun(
        store: store(3), serverStart: 7, machineStart: 8, process: Incarnation(2))

    static let permitsReport: GroupsReport = {
        var report = GroupsReport(observer: identity, groups: [])
        report.permits = (permitState.nodes[n1]?.permits?.all ?? []).map { KnownPermit($0, of: n1) }
        return report
    }()

    static let stopAnswer: StopAnswer = {
        var answer = StopAnswer(to: time(1), server: .running)
        (answer.age, answer.serverStart) = (.milliseconds(40), 7)
        answer.machine = StopAnswer.Machine(start: 8, shutsDown: true)
        answer.check = .answered([harm])
        answer.check?.detail = "it has looked"
        return answer
    }()

    static let answeringHeartbeat: Heartbeat = {
        var heartbeat = startedHeartbeat
        (heartbeat.answersQuestions, heartbeat.answer) = (true, stopAnswer)
        return heartbeat
    }()

    static let permit: Permit = {
        var permit = Permit(id: RequestID(unchecked: "r-1"), claim: interval)
        (permit.granted, permit.stopsAwaited) = (SequenceNumber(9), 1)
        permit.sender = Request.Sender(account: "root", machine: "m1", isAuthenticated: false)
        permit.sender?.session = 412
        (permit.lastStop, permit.machineStart) = (time(2), 8)
        permit.finish = Permit.Finish(
            requests: [RequestID(unchecked: "r-2")], at: time(3), settling: .seconds(30),
            needsBoot: true)
        permit.finish?.steadySince = time(4)
        return permit
    }()

    static let permitGrant: PermitGrant = {
        var grant = PermitGrant(permit, run: serverRun)
        (grant.harms, grant.unchecked) = ([harm], "the broker is cut off")
        return grant
    }()

    /// A request with the members that are about permits.
    static func permitRequest(_ action: Request.Action) -> Request {
        var request = request(action, full: true)
        (request.riskedGroups, request.permit) = (["stream"], permit.id)
        return request
    }

    static let waitingRequest: WaitingRequest = {
        var request = permitRequest(.permit(node: n1, lasting: .seconds(900)))
        (request.sender, request.permit) = (permit.sender, nil)
        var refusal = Refusal.notReported([n1])
        refusal.besides = [harm].sentence
        var waiting = WaitingRequest(
            request, correlation: "r-1", since: time(1), until: time(60), refusal: refusal)
        (waiting.sequence, waiting.unreported) = (SequenceNumber(8), [g1])
        return waiting
    }()

    static let permitEvents: [Event] = [
        .request(.waits(waitingRequest)), .request(.waitEnded(permit.id, n3)),
        .node(.stopAllowed(n3, grant: permitGrant)), .node(.serverSeen(n3, serverRun)),
        .node(.permitChanged(n3, permit, why: .finished)),
        .node(.released(n3, why: .renewed, permit: permit.id)),
    ]

    static func permitDecision() -> Decision {
        var made = decision(.timer(.request(permit.id)), permitEvents + riskEvents, full: true)
        made.evidence?.nodes.updateAll { ($0.answersQuestions, $0.answer) = (true, stopAnswer) }
        return made
    }

    /// Events whose values accept or describe risks.
    private static let riskEvents: [Event] = {
        var change = Change(
            kind: .remove, node: n3, store: store(3), reason: .request, principal: nil,
            requests: [],
            role: .voter, groups: .all, overrides: [.protected], began: time(1), correlation: "")
        change.riskedGroups = ["stream"]
        var command = Command(
            action: .stopMember, group: nil, node: n3, store: store(3), executor: identity,
            require: nil, notAfter: time(60), attempt: 1)
        command.risks = change.risks
        var (group, inventory) = (ProtectedGroups("metadata store", copies: [n1, n3]), Inventory())
        (group.kind, group.storage, group.belongsToEngine) = ("metadata store", .disk, true)
        inventory.protected = [group]
        var capabilities = Capabilities()
        capabilities.reconciles = true
        let listed = NodeGroup(group: g1, capabilities: capabilities, applied: nil)
        return [
            .change(.started(change, proofs: [])), .command(.issued(command, proofs: [])),
            .node(.inventoryChanged(n3, inventory)),
            .node(.groupsChanged(n3, version: 2, groups: [listed])),
        ]
    }()

    static let endedHoldState: ClusterState = {
        var state = permitState
        let (permit, end) = (permitGrant.permit, Permit.End(at: time(1), why: .back))
        state.nodes[n1]?.endedHolds.append(
            .init(permit: permit.id, owner: permit.claim.principal, end: end))
        return state
    }()

    static let permitState: ClusterState = {
        var state = ClusterState(id: cluster, genesis: hash(1))
        var node = NodeState(upLeast, at: time(1))
        (node.identity.node, node.lastPermitEnd) = (n1, Permit.End(at: time(1), why: .back))
        node.permits = Permits()
        node.permits?.grant(permitGrant)
        state.nodes[n1] = node
        state.waiting = [waitingRequest]
        return state
    }()
}
