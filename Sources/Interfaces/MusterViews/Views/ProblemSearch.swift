internal import MusterAllocator
internal import MusterCommandLine
internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterVerdicts
internal import MusterWire

/// Finds the problems of a cluster. Each is computed from the present state, the evidence and the verdicts.
struct ProblemSearch {
    let snapshot: ClusterSnapshot
    let evidence: Evidence
    let verdicts: ClusterVerdicts
    /// The cluster that commands have to name; nil: none.
    let cluster: ClusterID?
    /// The requests that help, by what they help with.
    let advice: [ProblemAdvice.Subject: [ProblemAdvice]]
    var found: [Problem] = []

    var state: ClusterState { snapshot.state }

    func advice(on subject: ProblemAdvice.Subject) -> [Advice] {
        advice[subject]?.map(\.advice) ?? []
    }

    mutating func add(
        _ sentence: String, _ weight: Problem.Weight = .trouble, isLoss: Bool = false
    ) {
        found.append(
            Problem(cluster: state.id, sentence: sentence, weight: weight, isLoss: isLoss))
    }

    /// Adds a problem of a group.
    ///
    /// - Parameter cause: what the same problem of other groups has in common with it; nil: the words.
    private mutating func add(
        _ group: GroupID, _ words: String, _ weight: Problem.Weight = .trouble,
        isLoss: Bool = false,
        cause: String? = nil
    ) {
        add("group \(group.text) \(words)", weight, isLoss: isLoss)
        found[found.count - 1].place = (group, cause ?? words)
    }

    /// Says what the sentence of the last problem tells a person to do on machines.
    mutating func ask(for handwork: [Handwork]) { found[found.count - 1].handwork = handwork }

    /// Makes the last problem a notice if it is about held nodes only: somebody works on them.
    private mutating func excuse(ifHeld nodes: [NodeID]) {
        if found[found.count - 1].isLoss { return }
        guard nodes.allSatisfy({ state.isHeld($0, at: snapshot.now) }) else { return }
        (found[found.count - 1].weight, found[found.count - 1].isPlanned) = (.notice, true)
    }

    mutating func addReports() {
        found += Problem.reported(in: state, at: snapshot.now, cluster) { advice(on: .server($0)) }
    }

    mutating func run() {
        if let freeze = state.freeze, let frozen = state.refusalIfTooManyAreSilent {
            let since = Messages.moment(freeze.since)
            add("removals are frozen since \(since): \(Messages.sentence(frozen))")
        }
        if let blind = state.blind, let guarded = state.refusalIfRemovalsAreSuspended {
            let since = Messages.moment(blind.since)
            add("removals are blocked since \(since): \(Messages.sentence(guarded))")
        }
        found += Problem.strays(in: state, evidence, cluster) { advice(on: .stray($0)) }
        found += DissentProblems(state: state, evidence: evidence, cluster: cluster).all
        for (id, node) in state.nodes { check(id, node) }
        // Held nodes do not count in proofs, but their groups are not in a worse condition.
        var health = snapshot
        for (id, node) in state.nodes where node.hold != nil {
            health.state.nodes.update(id) { ($0.ordinaryHold, $0.permits) = (nil, nil) }
        }
        for (id, group) in state.groups { check(id, group, health) }
        for change in state.nodeChangeViews + state.unfinishedCleanups {
            check(change.node, change)
        }
        checkConcerns()
        checkEngine()
        checkUnrecordedGroups()
        checkHosts()
        checkPauses()
        checkOpenTasks()
        checkManager()
        checkAddresses()
        checkStrangers()
    }

    // MARK: Nodes and changes

    private mutating func check(_ id: NodeID, _ node: NodeState) {

        if state.isMember(id), node.liveness == .down || node.liveness == .suspect {
            add(
                "member \(id.text) is \(node.liveness.rawValue) since "
                    + Messages.moment(node.livenessSince)
                    + (node.staysByRequest
                        ? "; it remains a member, because its removal was cancelled" : "")
                    + (state.isHeld(id, at: snapshot.now) ? "" : "; start or restart its agent"))
            ask(for: [.startAgent(id)])
            excuse(ifHeld: [id])
        }
        checkEmptyDisk(id, node)
        checkOtherDisk(id, node)
        checkReturn(of: id)
        if let conflict = node.conflict {
            add(
                "node \(id.text): \(Messages.sentence(conflict)); stop the wrong process, "
                    + "and restart the right one")
            ask(for: [.startAgent(id)])
        }
        let wrongData = state.refusalIfWrongData(of: id)
        if let foreign = wrongData, foreign.code == .foreign { report(foreign, of: id) }
        if let changed = wrongData, changed.code == .storeChanged {
            add(
                "member \(id.text) does not count: \(Messages.explained(changed, state, evidence))"
                    + Messages.help(advice(on: .node(id)), in: cluster))
            let disk = DiskAdvice(node: id, state: state, evidence: evidence)
            if disk.mayBeEmptied, !node.strays.isEmpty { ask(for: [.emptyDisk(id)]) }
        }
        guard let obstacle = verdicts.refusalBlockingRemoval(of: id) else { return }
        if node.removal == nil {
            return add("\(id.text) asks to be removed, but is needed: \(advised(obstacle, id))")
        }
        add("the removal of \(id.text) is blocked: \(advised(obstacle, id))")
        excuse(ifHeld: [id])
    }

    private mutating func report(_ foreign: Refusal, of id: NodeID) {
        let words = "\(id.text) does not count: \(Messages.sentence(foreign))"
        let advice = advice(on: .node(id))
        let help = Messages.help(advice, in: cluster)
        guard state.isMember(id) else {
            return add(
                "node \(words); no node with the known data is up, so start one if you can\(help)")
        }
        let clear =
            "; its server belongs to the wrong cluster: keep that data, and start the server with "
            + "another, empty data directory; if no cluster needs that data, for example after a restore by "
            + "mistake, "
            + DiskAdvice(node: id, state: state, evidence: evidence).sentence(then: "")
        add("member " + words + (advice.isEmpty ? clear : help))
    }

    private func advised(_ refusal: Refusal, _ node: NodeID) -> String {
        Messages.advised(refusal, state, advice(on: .removal(node)), in: cluster)
    }

    private mutating func check(_ id: NodeID, _ change: ChangeView) {
        let name = "the \(Messages.noun(change.kind)) of \(id.text)"
        switch change.phase {
        case .stalled(let refusal, _):
            let isOfServer = refusal.code.isOfNewServer
            add(
                "\(name) is stalled: \(Messages.sentence(refusal))\(attempts(of: id)); "
                    + (isOfServer ? "\(Messages.checking([change.joiningNode.node])); " : "")
                    + "`\(CommandText.why(id, in: state, of: cluster))` shows the details"
                    + Messages.help(advice(on: .change(id)), in: cluster))
            if isOfServer { ask(for: [.checkServer(change.joiningNode.node)]) }
        case .old(let old): add("\(name) \(old.problemText)")
        case .active: break
        }
        for (group, step) in change.steps {
            guard case .inDoubt(let outstanding) = step.phase else { continue }
            add(
                "\(name) in \(group.text): the outcome of command \(outstanding.id) is unknown; "
                    + "\(group.text) is not changed until it is known")
        }
    }

    /// How often the change of the node has begun, if that is unusual.
    private func attempts(of node: NodeID) -> String {
        guard let series = state.nodes[node]?.repetition, series.isLong else { return "" }
        return "; it has begun \(series.count) times since \(Messages.moment(series.since))"
    }

    /// Nodes that placement avoids. If a group needs one of them, that is a concern of the group.
    private mutating func checkHosts() {
        guard state.isPlaced else { return }
        let placement = state.placement(at: snapshot.now)
        for sentence in AvoidedNode.all(state, placement).map(\.sentence)
            + Messages.fullDisks(placement)
        { add(sentence, .notice) }
    }

    /// Several nodes announce the same address, so at least one is wrong.
    private mutating func checkAddresses() {
        let up = state.nodes.filter { !$0.value.address.isEmpty && $0.value.liveness == .up }
        let nodes = Dictionary(grouping: up) { $0.value.address }
        for (address, same) in nodes.sorted(by: { $0.key < $1.key }) where same.count > 1 {
            add(
                "nodes \(same.map(\.key.text).joined(separator: " ")) announce the same address, "
                    + "\(address); correct the wrong ones", .notice)
        }
    }

    /// Nodes that send heartbeats, and were never announced or are forgotten. They have no effect.
    private mutating func checkStrangers() {
        for id in evidence.nodes.keys where state.nodes[id] == nil && isHeard(id) {
            if !state.forgotten.contains(id) {
                add(
                    "\(id.text) sends heartbeats, but has never announced itself, so they have no "
                        + "effect; its service must publish nodeUp when it starts", .notice)
            } else if state.isMember(id) {
                add(
                    "member \(id.text) was forgotten, so no change counts on it; restart its agent")
                ask(for: [.startAgent(id)])
            }
        }
    }

    private func isHeard(_ node: NodeID) -> Bool {
        evidence.nodes[node].map { snapshot.now - $0.heard.appended <= state.lease } ?? false
    }

    // MARK: Groups

    /// - Parameter health: the snapshot without holds.
    private mutating func check(_ id: GroupID, _ group: GroupState, _ health: ClusterSnapshot) {
        let voters = group.voters
        guard group.configuration != nil else {
            add(
                "the members of group \(id.text) are not known yet; check that the agent of its leader runs "
                    + "and observes the group", .notice)
            found[found.count - 1].place = (id, "unreported")
            return
        }
        let wanted = state.votersWanted(in: id)
        if group.leader == nil { add(id, "has no known leader") }
        if voters.count < wanted {
            let had = wanted == Int(group.desired) ? "had \(wanted)" : "should have \(wanted)"
            add(
                id,
                "is degraded: it has \(counted(voters.count, "voter")) and \(had); add a "
                    + "node", .notice)
        } else if let even = Proof.evenSize(voters.count) {
            add(id, "has \(even)", .notice)
        }
        if state.policy != nil, let health = health.health(of: id) { check(id, group, health) }
        if let zone = state.zoneCriticalForQuorum(of: voters) {
            let there = voters.filter { state.nodes[$0]?.zone == zone }
            add(
                id,
                "would stop if zone \(zone) failed: it contains \(there.count) of the "
                    + "\(voters.count) voters ("
                    + there.map(\.text).joined(separator: " ") + ")", .notice, cause: "zone \(zone)"
            )
        }
    }

    /// Whether the group can be changed, and how many failures it tolerates.
    private mutating func check(_ id: GroupID, _ group: GroupState, _ health: GroupHealth) {
        let sick = group.voters.filter { !health.healthy.contains($0) }
        // Other refusals end with the change in progress.
        let lasting: [Refusal.Code] = [.noLeader, .stale, .unconfirmed, .identityConflict]
        if let refusal = health.refusalIfReportIsUnusable, lasting.contains(refusal.code) {
            add(id, "cannot be changed: \(Messages.sentence(refusal))", cause: "\(refusal.code)")
        } else if let refusal = health.refusalIfReportIsUnusable, refusal.code == .disputed,
            group.disputed == nil
        {
            // Only a view contradicts the journal. A recorded dispute has a verdict.
            let engine = group.leader.flatMap { state.nodes[$0]?.listed(id) }?.capabilities
            // The next write ends it if the version is a read point.
            let weight: Problem.Weight =
                engine?.configurationVersion == .readPoint ? .notice : .trouble
            add(id, Messages.dispute(Messages.sentence(refusal)), weight, cause: "disputed")
            ask(for: [.restartLeader(id)])
        } else if let refusal = health.refusalIfReportIsUnusable, health.isUnknownAfterElection {
            add(
                id, "cannot be changed yet: \(Messages.sentence(refusal))", .notice,
                cause: "\(refusal.code)")
        } else if !sick.isEmpty {
            add(
                id,
                "has \(health.healthy.count) of \(group.voters.count) voters healthy "
                    + "(unhealthy: " + sick.map(\.text).joined(separator: " ")
                    + "); one more failure "
                    + Messages.oneMoreFailure(health) + "; \(Messages.checking(sick))"
                    + helpForVoterWithoutAgent(among: sick),
                isLoss: health.toleratedFailures < 0)
            ask(for: sick.map(Handwork.checkServer))
            excuse(ifHeld: sick)
        } else if health.toleratedFailures == 0 {
            add(
                id, "is healthy, but one more failure \(Messages.oneMoreFailure(health))",
                .notice)
        }
    }

    /// Automation never removes a voter that has no agent, such as the earlier disk of a node whose engine
    /// names members by their disks. Only a person knows whether its server can return.
    private func helpForVoterWithoutAgent(among voters: [NodeID]) -> String {
        guard let voter = voters.first(where: { state.nodes[$0] == nil && !isHeard($0) }),
            state.changes[voter] == nil
        else { return "" }
        let removal = Advice(
            .remove(node: voter), to: "remove \(voter.text) if its server is gone for good")
        let requests = state.requestsLeading(
            to: removal, evidence: evidence, at: snapshot.healthTime)
        if requests == [removal] { return Messages.help(requests, in: cluster) }
        if state.policy == nil { return "" }
        // An override has a price, which the dry run explains.
        let dryRun = CommandText("remove", voter.text, options: ["--dry-run"], of: cluster)
        return
            "; only a request removes \(voter.text), so if its server is gone for good, see `\(dryRun)`"
    }

    // MARK: People and managers

    /// Automation that an operator has stopped.
    private mutating func checkPauses() {
        func until(_ interval: Interval) -> String {
            "until \(Messages.moment(interval.until)), as requested by \(interval.principal.text)"
                + (interval.reason.isEmpty ? "" : ": \(interval.reason)")
        }
        if let pause = state.pause, snapshot.now < pause.until {
            add("automation is paused \(until(pause))", .notice)
        }
        for (id, node) in state.nodes {
            if let hold = node.ordinaryHold, snapshot.now < hold.until {
                add("node \(id.text) is held \(until(hold))", .notice)
            }
            for permit in node.permits?.all ?? [] where snapshot.now < permit.interval.until {
                add("node \(id.text) is held: " + PermitWords(of: id).standing(permit), .notice)
            }
        }
    }

    private mutating func checkOpenTasks() {
        if state.hasNoServer { return add(Messages.firstServer(of: state), .notice) }
        for node in state.allNodes where state.nodes[node] == nil && !isHeard(node) {
            add("member \(node.text) has never sent a heartbeat; start its agent", .notice)
        }
        let waiting = state.proposals.filter { $0.withheld == nil }
        guard let first = waiting.first else { return }
        let more = waiting.count > 1 ? ", and \(waiting.count - 1) more" : ""
        add(
            "proposed: \(Messages.asked(first.action))\(more); "
                + "`\(CommandText("proposals", of: cluster))` lists the changes that wait for an "
                + "approval" + Messages.preview(first, in: cluster), .notice)
    }

    /// A manager decides within seconds. If a decision is due for longer, no manager works.
    private static let decisionDelayMax: Duration = .seconds(20)

    private mutating func checkManager() {
        let moment = snapshot.now - Self.decisionDelayMax
        if moment > state.at {
            let input = Input(
                cluster: state.id, source: .dryRun, content: .wake(.liveness), correlation: "")
            let due = state.decide(input, evidence: evidence, at: moment).lazy.compactMap(Self.due)
            if let due = due.first {
                add(
                    "no manager makes decisions for \(state.id.text): one is overdue for more than "
                        + "\(Messages.length(Self.decisionDelayMax)) (\(due)); if none runs, start a "
                        + "manager with `muster manager`; otherwise `muster doctor` names the cause"
                )
            }
        }
        for subject in state.subjectsToEvaluate(afterReportOf: nil) { checkSize(subject) }
    }

    private static func due(_ event: Event) -> String? {
        switch event {
        case .node(.suspected(let node, _, _)): "\(node.text) is suspected"
        case .node(.down(let node, _, _)): "\(node.text) is down"
        case .cluster(.frozen): "removals are frozen"
        default: nil
        }
    }

    /// Reports a decision that is due but too large for a journal record.
    private mutating func checkSize(_ subject: Subject) {
        let what: String
        switch subject {
        case .liveness, .blindness: what = "the liveness of the nodes"
        case .request(let id): what = "the request \(id.text)"
        case .removal(let node): what = "the removal of \(node.text)"
        case .change(let node): what = "the change of \(node.text)"
        // It concerns a single group, so it is always small.
        case .seats, .old: return
        case .placement: what = "the nodes of all replicas"
        }
        let at = max(snapshot.now, state.at)
        let input = Input(cluster: state.id, source: .manager, content: .wake(subject))
        let answer = state.decideRecordingReads(on: input, evidence: evidence, at: at)
        if answer.events.isEmpty { return }
        let decision = Decision(
            at: at, cause: .timer(subject), considered: [], evidence: answer.read, principal: nil,
            correlation: "", manager: ManagerIdentity(id: .unknown, version: ""),
            events: answer.events)
        let envelope = JournalEnvelope(extending: state.head, of: state.id)
        let size = JournalRecord(envelope, decision).bytes.count
        if size <= JournalRecord.bytesMax { return }
        add(
            "Muster cannot record a decision about \(what): the record would have \(size) bytes, "
                + "and at most \(JournalRecord.bytesMax) can be written; use fewer groups in each "
                + "cluster")
    }
}
