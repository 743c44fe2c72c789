import MusterCore
import MusterModel
import MusterSimulation
import MusterState
import MusterTesting

/// A minimal manager in its own world: a state, its evidence, nodes that send heartbeats, and
/// groups that are observed. Every decision is repeated from its stored evidence, and the
/// invariants are checked.
struct ScriptWorld {
    var state = ClusterState(id: ClusterID(unchecked: "c"), genesis: .zero)
    var evidence = Evidence()
    var now = Timestamp(milliseconds: 1_000_000_000)
    var start = Timestamp(milliseconds: 1_000_000_000)
    var nodes = SortedMap<NodeID, NodeUp>()
    var silent: Set<NodeID> = []
    /// Nodes that are silent to the manager but in contact with their leaders.
    var inContact: Set<NodeID> = []
    var groups = SortedMap<GroupID, ScriptedGroup>()
    var capabilities = Capabilities()
    var carriesOut = true
    /// The failures of the next commands, by the name of the command, optionally with a group.
    var failures: [String: CommandFailure.Code] = [:]
    /// The commands in `failures` that fail every time.
    var failing: Set<String> = []
    /// The number of copies that are followed by a compaction of the leader's log.
    var compacts = 0
    /// All messages with evidence. Another manager reads them at a takeover.
    var messages: [(heard: Evidence.Heard, what: Message)] = []
    /// The interval at which another manager takes over; nil for never.
    var takeovers: Duration?
    /// A request that is considered after the given number of decisions. `age` is the time since it
    /// was written.
    var interruption: (after: UInt64, action: Request.Action, age: Duration)?
    /// When the interruption was decided. That is later than its request if it has waited for
    /// evidence.
    private(set) var interrupted: Timestamp?
    /// All commands with their issue times.
    var issued: [(at: Timestamp, command: Command)] = []
    typealias Strength = (voters: Int, living: Int)
    /// The commands that have changed the voters of a group.
    var resized: [(command: Command, before: Strength, after: Strength)] = []
    var mischief = ScriptMischief()
    var hardware = ScriptHardware()
    /// The journal that records the decisions, if there is one.
    private(set) var journal: ScriptJournal?
    var output: [String] = []
    var problems: [String] = []
    /// The offset of the newest input.
    var offset: UInt64 = 0
    private(set) var chain: UInt64 = 0

    var policy: Policy { state.policy ?? Policy() }

    /// Gives the cluster a name, and records its decisions from the given time on.
    mutating func begin(_ cluster: ClusterID, in journal: ScriptJournal, at moment: Timestamp) {
        state = journal.state(of: cluster)
        self.journal = journal
        now = moment
        start = moment
    }

    // MARK: Deciding

    /// - Parameter appended: the append time; nil for the current time.
    mutating func take(_ content: Input.Content, appended: Timestamp? = nil) {
        let appended = appended ?? now
        if mischief.isAway { return mischief.waiting.append((content, appended)) }
        consider(content, appended)
        wake()
    }

    mutating func consider(_ content: Input.Content, _ appended: Timestamp) {
        offset += 1
        let position =
            journal?.position(of: content, state.id)
            ?? Position(TopicPartition(.events, 0), Offset(offset))
        if case .fact(.groupObserved(let report)) = content { say(.fact(report), at: appended) }
        if case .fact(.groupDeleted(let member, let group, let incarnation)) = content {
            state.ingestGroupDeletion(
                of: group, incarnation, by: member, heard(at: appended), into: &evidence)
        }
        let input = Input(
            cluster: state.id, source: .record(position, appended: appended), content: content,
            correlation: "e\(offset)")
        decide(input, .input(position, appended: appended, event: []))
        if case .fact(.nodeUp(let up)) = content { say(.up(up), at: appended) }
        interrupt()
    }

    /// Evaluates the timers. A manager does not do this while it is away, while the log's clock is
    /// more than a lease behind the last decision, or while it has heard less than the newest
    /// decision used.
    mutating func wake() {
        if let newest = evidence.newest, newest.appended < state.heard { return }
        if mischief.isAway || now < state.at - policy.lease { return }
        var rounds = 0
        var again = true
        while again && rounds < 200 {
            again = false
            for subject in state.subjectsToEvaluate(afterReportOf: nil) {
                let input = Input(cluster: state.id, source: .manager, content: .wake(subject))
                if decide(input, .timer(subject)) { again = true }
                interrupt()
            }
            rounds += 1
        }
        if rounds == 200 { problems.append("the wake-ups do not end") }
    }

    /// The manager reports that it is blind or that it is not blind.
    mutating func see(_ blindness: Blindness?) {
        let subject = Subject.blindness(blindness)
        decide(
            Input(cluster: state.id, source: .manager, content: .wake(subject)), .timer(subject))
        wake()
    }

    @discardableResult
    private mutating func decide(_ input: Input, _ cause: Decision.Cause) -> Bool {
        let at = max(now, state.at)
        guard var decision = state.decision(about: input, cause, evidence: evidence, at: at) else {
            return false
        }
        if !state.reproduces(decision, about: input) {
            problems.append("the stored evidence leads to other events")
        }
        let events = decision.events
        mischief.past.append(state)
        chain += 1
        let hash =
            journal?.write(&decision, answering: input, extending: state.head, at: at)
            ?? Hash(words: (chain, 0, 0, 0))
        let (engineSince, breaks) = (state.engineSince, state.breaks)
        state.evolve(decision, hash: hash)
        if state.breaks != breaks || state.engineSince != engineSince {
            evidence.discardOutdated(after: state.breaks, engineSince: state.engineSince)
        }
        if state.engineSince != engineSince {
            // Agents report their groups again.
            for name in groups.keys { groups.update(name) { $0.isNews = true } }
            for node in mischief.apart.keys {
                mischief.apart.update(node) { own in
                    for name in own.keys { own.update(name) { $0.isNews = true } }
                }
            }
        }
        output += state.checkInvariants().map { "BROKEN: \($0)" }
        for event in events {
            output.append("+\(EventNotation.seconds(now - start)) \(EventNotation.line(event))")
            if case .request(.waitEnded(let id, _)) = event, id.text == "interruption" {
                interrupted = now
            }
        }
        for (_, command) in decision.commands(at: state.head.sequence, hash: hash) {
            issued.append((now, command))
        }
        if carriesOut {
            for (id, command) in decision.commands(at: state.head.sequence, hash: hash) {
                pending.append((id, command))
            }
        }
        return true
    }

    /// Considers the planned request after the given number of decisions. The timers are not
    /// evaluated additionally.
    private mutating func interrupt() {
        guard let interruption, interruption.after == chain else { return }
        self.interruption = nil
        interrupted = now
        let request = Request.ofOperator("interruption", interruption.action)
        consider(.request(request), now - interruption.age)
    }

    var pending: [(id: CommandID, command: Command)] = []

    /// How far the log's clock has gone back. Offsets rise nevertheless.
    var setBack = Duration.zero

    mutating func goBack(by time: Duration) { (now, setBack) = (now - time, setBack + time) }

    func heard(at moment: Timestamp? = nil) -> Evidence.Heard {
        let appended = moment ?? now
        let offset = Offset(UInt64((appended + setBack).milliseconds))
        return Evidence.Heard(
            position: Position(TopicPartition(.heartbeats, 0), offset), appended: appended)
    }

    // MARK: Time

    /// Lets time pass. Heartbeats and observations come at their intervals, and commands are
    /// carried out.
    mutating func wait(_ duration: Duration) {
        let end = now + duration
        while now < end {
            carryOut()
            now = now + .seconds(1)
            for name in groups.keys { groups.update(name) { $0.commit += mischief.writes } }
            let second = now.milliseconds / 1000
            if let takeovers, (now - start).milliseconds % takeovers.milliseconds == 0 {
                takeOver()
            }
            runHardware(second: second)
            if second % 3 == 0 { beat() }
            let news = groups.contains { $0.value.isNews }
            if second % 2 == 0 || news { observe() }
            wake()
        }
        carryOut()
    }

    mutating func beat() {
        for (node, up) in nodes where !silent.contains(node) {
            let copies = copies(on: node)
            say(.heartbeat(Heartbeat(identity: up.identity, boot: up.boot, copies: copies)))
        }
        for rival in mischief.rivals { evidence.ingest(rival, heard(), lease: policy.lease) }
    }

    mutating func observe() {
        if mischief.views.contains("none") { return }
        for name in groups.keys {
            elect(name)
            guard let leads = groups[name]?.leader, !silent.contains(leads) else { continue }
            let isNews = groups[name]?.isNews ?? false
            touch(name)
            guard let report = report(name) else { continue }
            groups.update(name) { $0.isNews = false }
            if isNews {
                take(.fact(.groupObserved(report)))
            } else {
                say(.report(report))
            }
        }
        for (node, up) in nodes where !silent.contains(node) { own(node, up) }
        for (node, own) in mischief.apart where !silent.contains(node) {
            for (name, group) in own {
                guard let report = report(name, group) else { continue }
                // Agents report their groups again after the cluster has accepted their data.
                if group.isNews {
                    take(.fact(.groupObserved(report)))
                } else {
                    say(.report(report))
                }
                mischief.apart.update(node) { $0.update(name) { $0.isNews = false } }
            }
        }
    }

    /// Sends what a node says about its servers.
    private mutating func own(_ node: NodeID, _ up: NodeUp) {
        guard let running = running[node] else { return }
        let entries = groups.compactMap { name, group -> GroupReport? in
            if !running.contains(name) {
                let hasLedApart =
                    mischief.apart[node] == nil && state.nodes[node]?.strays.isEmpty == false
                if group.members[node] == nil && !hasLedApart { return nil }
                return GroupReport(
                    group: name, state: .stopped, term: Term(0), leader: nil, applied: nil,
                    view: nil)
            }
            guard group.leader != node else { return nil }
            let role = group.members[node]?.role
            return GroupReport(
                group: name, state: role == .voter ? .follower : .learner,
                term: Term(group.term), leader: group.leader,
                applied: group.members[node].map { LogIndex($0.match) }, view: nil,
                incarnation: group.incarnation)
        }
        if entries.isEmpty { return }
        say(.report(GroupsReport(observer: up.identity, groups: entries)))
    }

    var running = SortedMap<NodeID, [GroupID]>()

    private mutating func elect(_ name: GroupID) {
        guard var group = groups[name] else { return }
        group.electIfLeaderIsDown(isAlive: isAlive)
        groups[name] = group
    }

    private mutating func touch(_ name: GroupID) {
        let moment = now
        let reached = (groups[name]?.members.keys ?? []).filter { node in
            isAlive(node) && (running[node] ?? []).contains(name)
        }
        let reaches = reached.map { reach(of: $0, in: name) }
        groups.update(name) { group in
            for (node, reach) in zip(reached, reaches) {
                let commit = group.commit
                group.members.update(node) {
                    $0.contact = moment
                    $0.match = max($0.match, min(reach, commit - min(commit, $0.lag)))
                }
                if var seat = group.members[node], seat.promotesItself, seat.match == commit {
                    seat.promotesItself = false
                    seat.role = .voter
                    group.change(node, seat)
                }
            }
        }
    }

    func report(_ name: GroupID) -> GroupsReport? {
        groups[name].flatMap { report(name, $0) }
    }

    private func report(_ name: GroupID, _ group: ScriptedGroup) -> GroupsReport? {
        guard let up = nodes[group.leader] else { return nil }
        let isConfirmed =
            group.hasMajority(isAlive: isAlive) && !mischief.views.contains("unconfirmed")
        var report = group.report(as: name, isConfirmed: isConfirmed) { node, seat in
            if node == group.leader { return (group.commit, .zero) }
            return (seat.match, seat.contact.map { now - $0 })
        }
        if mischief.views.contains("forbidden") { report.view?.changePermitted = false }
        report.view?.pending = mischief.views.contains("pending")
        return GroupsReport(observer: up.identity, groups: [report])
    }
}
