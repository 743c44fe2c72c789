import MusterCore
import MusterModel
import MusterState

/// Applies the real rules to a small group until they decide nothing more.
struct PlannedRun {
    /// The result of the first attempt of each command.
    enum Outcome: CaseIterable {
        case done
        /// The command fails without effect.
        case refused
        /// The agent does not know the outcome. The command had no effect.
        case unknown
        /// The agent sends no report. The command takes effect after its deadline.
        case late
        /// The command succeeds, and another manager takes over. That manager knows the new
        /// configuration from the journal, but its evidence contains only an earlier view.
        case takenOver
    }

    private let start: PlannedGroup
    private let outcome: Outcome
    private var state: ClusterState
    private var now = VotingGroup.now
    private var leader: NodeID
    private var term: UInt64 = 1
    private var version: UInt64 = 1
    private var members: SortedMap<NodeID, Member>
    private var awaited: [(id: CommandID, command: Command)] = []
    private var delayed: [(due: Timestamp, command: Command)] = []
    private var count: UInt64 = 0
    /// The leader's view before the last change.
    private var earlier: GroupEvidence.Observation?
    /// Whether another manager has just taken over.
    private var isNew = false
    private var finished: [String] = []
    /// The errors that were found.
    private(set) var mistakes: [String] = []

    private static let round = Duration.seconds(5)

    /// - Returns: nil for a group without a healthy voter.
    init?(_ group: PlannedGroup, _ outcome: Outcome) {
        guard let index = group.voters.firstIndex(where: { $0 == .healthy || $0 == .leaving })
        else { return nil }
        start = group
        self.outcome = outcome
        state = group.state(index)
        for node in state.changes.keys { state.changes.update(node) { $0.reason = .policy } }
        leader = VotingGroup.name(index)
        members = SortedMap()
        for member in state.groups[VotingGroup.group]?.configuration?.members ?? [] {
            members[member.node] = member
        }
    }

    // MARK: Counts

    private var voters: [Member] { members.values.filter { $0.role == .voter } }
    private var healthy: Int { voters.count { isThere($0) } }

    /// The distance between the group and its desired state.
    var distance: PlannedGroup.Distance {
        let leaving = start.voters.indices.count { index in
            let node = VotingGroup.name(index)
            let isStaying = start.voters[index] == .healthy || start.voters[index] == .absent
            return !isStaying && members[node]?.role == .voter
                && members[node]?.store == VotingGroup.identity(node).store
        }
        return PlannedGroup.Distance(
            leaving: leaving, missing: max(0, start.desired - (voters.count - leaving)))
    }

    private func isHeard(_ node: NodeID) -> Bool { state.nodes[node]?.liveness == .up }

    private func isThere(_ member: Member) -> Bool {
        isHeard(member.node) && state.nodes[member.node]?.identity.store == member.store
    }

    // MARK: Time

    /// Lets time pass until nothing is in progress.
    mutating func run() {
        for _ in 0..<200 {
            now = now + Self.round
            observe()
            let isQuiet = !wake()
            let isWaiting = state.seats.all.contains {
                state.isInProgress($0) && $0.step.notBefore > now
            }
            if isQuiet && awaited.isEmpty && delayed.isEmpty && !isWaiting
                && state.outstandingCommands.isEmpty
            {
                return
            }
            carryOut()
        }
        mistakes.append("the group does not become quiet")
    }

    private mutating func observe() {
        for (due, command) in delayed where due <= now { apply(command) }
        delayed.removeAll { $0.due <= now }
        guard let identity = state.nodes[leader]?.identity else { return }
        ask(.groupObserved(GroupsReport(observer: identity, groups: [report])))
    }

    /// - Returns: whether a decision was made.
    private mutating func wake() -> Bool {
        var isAwake = false
        for _ in 0..<100 {
            var isQuiet = true
            for subject in state.subjectsToEvaluate(afterReportOf: nil) {
                switch subject {
                case .liveness, .removal, .blindness: continue
                case .change, .seats, .placement, .request, .announcements, .old:
                    if decide(.wake(subject), .timer(subject)) { isQuiet = false }
                }
            }
            if isQuiet { return isAwake }
            isAwake = true
        }
        mistakes.append("the wake-ups do not end")
        return false
    }

    private mutating func ask(_ fact: Fact) {
        count += 1
        let place = Position(TopicPartition(.events, 0), Offset(count))
        _ = decide(.fact(fact), .input(place, appended: now, event: []))
    }

    private mutating func decide(_ content: Input.Content, _ cause: Decision.Cause) -> Bool {
        var source = Input.Source.manager
        if case .input(let place, let appended, _) = cause {
            source = .record(place, appended: appended)
        }
        let input = Input(cluster: state.id, source: source, content: content)
        let (events, read) = state.decideRecordingReads(on: input, evidence: evidence, at: now)
        if events.isEmpty { return false }
        let decision = Decision(
            at: now, cause: cause, considered: [], evidence: read, principal: nil,
            correlation: "", manager: ManagerIdentity(id: Identifier(high: 0, low: 0), version: ""),
            events: events)
        count += 1
        let hash = Hash(words: (count, 0, 0, 0))
        state.evolve(decision, hash: hash)
        let commands = decision.commands(at: state.head.sequence, hash: hash)
        for (_, command) in commands
        where command.action != .observeGroup && finished.contains(summary(command)) {
            mistakes.append("\(summary(command)) is repeated")
        }
        awaited += commands
        return true
    }

    // MARK: Commands

    private func summary(_ command: Command) -> String { "\(command.action.name) \(command.node)" }

    private mutating func carryOut() {
        let due = awaited
        awaited = []
        for (id, command) in due {
            let report = CommandReport(command: id, executor: command.executor, detail: "")
            let isFirst = command.attempt == 1 && command.action != .observeGroup
            switch isFirst ? outcome : .done {
            case .done:
                apply(command)
                ask(.commandSucceeded(report))
            case .takenOver:
                apply(command)
                finished.append(summary(command))
                isNew = earlier != nil
                ask(.commandSucceeded(report))
                _ = wake()
                isNew = false
            case .refused:
                let failure = CommandFailure(code: .notLeader, retryable: true, leaderHint: nil)
                ask(.commandFailed(report, failure))
            case .unknown: ask(.commandOutcomeUnknown(report))
            case .late: delayed.append((command.notAfter + Self.round, command))
            }
        }
    }

    private mutating func apply(_ command: Command) {
        let (node, before) = (command.node, (voters: voters.count, healthy: healthy))
        let view = observation
        switch command.action {
        case .addMember(let role):
            members[node] = Member(node: node, store: command.store, role: role.member)
        case .promoteMember: members.update(node) { $0.role = .voter }
        case .removeMember: members[node] = nil
        case .transferLeadership(let target):
            leader = target
            term += 1
        default: return
        }
        earlier = view
        version += 1
        if before.healthy * 2 > before.voters && healthy * 2 <= voters.count {
            mistakes.append("\(command.action.name) \(node) loses the majority")
        }
        let newcomers = start.ready + start.outside + start.blanks
        if voters.count < min(before.voters, start.floor) && voters.count + newcomers < start.floor
        {
            mistakes.append("\(command.action.name) \(node): no node replaces the voter")
        }
    }

    // MARK: Evidence

    private var heard: Evidence.Heard {
        let place = Position(TopicPartition(.heartbeats, 0), Offset(UInt64(now.milliseconds)))
        return Evidence.Heard(position: place, appended: now)
    }

    private var view: LeaderView {
        let views = members.map { _, member in
            MemberView(
                member: member, match: isThere(member) ? LogIndex(50) : nil,
                contactAge: isThere(member) ? .zero : nil)
        }
        return LeaderView(
            confirmed: healthy * 2 > voters.count, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(term), index: LogIndex(version)),
            commit: LogIndex(50), firstIndex: nil, members: views)
    }

    private var report: GroupReport {
        GroupReport(
            group: VotingGroup.group, state: .leader, term: Term(term), leader: leader,
            applied: LogIndex(50), view: view)
    }

    private var observation: GroupEvidence.Observation? {
        state.nodes[leader].map {
            GroupEvidence.Observation(
                heard: heard, leader: $0.identity, term: Term(term), view: view,
                commitBefore: LogIndex(50))
        }
    }

    private var evidence: Evidence {
        var evidence = Evidence()
        evidence.newest = heard
        for (node, known) in state.nodes where isHeard(node) {
            evidence.nodes[node] = NodeEvidence(
                identity: known.identity, boot: known.boot, heard: heard, copies: [])
        }
        var seen = GroupEvidence()
        seen.termMax = Term(term)
        seen.view = isNew ? earlier : observation
        for node in members.keys {
            var member = MemberEvidence()
            member.caughtUpSince = .zero
            member.progressed = now
            if isHeard(node), let known = state.nodes[node] {
                member.own = MemberEvidence.OwnReport(
                    identity: known.identity, state: .follower, applied: LogIndex(50), heard: heard)
            }
            seen.members[node] = member
        }
        evidence.groups[VotingGroup.group] = seen
        return evidence
    }
}
