import MusterCore
import MusterLog
import MusterModel
import MusterState
import MusterTesting
import MusterVerdicts
import MusterWire

/// A cluster with many groups, whose engine carries out commands immediately. Every decision is
/// written and read as in the journal, and must follow from its stored evidence.
struct LargeCluster {
    /// A broken rule.
    struct Violation: Error, CustomStringConvertible {
        var description: String
    }

    private(set) var state = ClusterState(id: ClusterID(unchecked: "c"), genesis: .zero)
    /// The size of the largest record in bytes.
    private(set) var recordBytes = 0
    /// The most groups of which one record has evidence.
    private(set) var groupsReadMost = 0
    private(set) var nodes: [NodeID] = []
    var silent: [NodeID] = []
    private var groups = SortedMap<GroupID, ScriptedGroup>()
    private var evidence = Evidence()
    private var now = Timestamp(milliseconds: 1_000_000)
    private var offset: UInt64 = 0
    private var commands: [(id: CommandID, command: Command)] = []
    private let records = JournalRecordReader()
    private static let boot = Identifier(high: 2, low: 2)

    /// - Parameter voters: the number of voters in each group. The nodes lead equally many groups.
    init(nodes count: Int, groups groupCount: Int, voters: Int, isPlaced: Bool = false) throws {
        nodes = (0..<count).map { NodeID(unchecked: "n\(1000 + $0)") }
        for index in 0..<groupCount {
            let members = (0..<voters).map { identity(nodes[(index + $0) % count]) }
            groups[GroupID(unchecked: "g\(10_000 + index)")] = ScriptedGroup(voters: members)
        }
        var patch = PolicyPatch()
        patch.joinPolicy = .open
        if isPlaced { (patch.replicas, patch.placement) = (UInt32(voters), .observe) }
        patch.votersMin = UInt32(voters / 2 + 1)
        patch.votersMax = 99
        patch.heartbeatInterval = .milliseconds(500)
        patch.lease = .seconds(2)
        patch.removalDelay = .seconds(6)
        patch.trustDelay = .zero
        patch.stabilization = .seconds(1)
        for node in nodes { try say(.fact(.nodeUp(up(node)))) }
        try ask(.configure(patch))
        try step()
        try step()
    }

    func identity(_ node: NodeID) -> NodeIdentity {
        NodeIdentity(
            node: node, store: Identifier(high: 1, low: UInt64(nodes.firstIndex(of: node) ?? 0)),
            start: Incarnation(1))
    }

    private func up(_ node: NodeID) -> NodeUp {
        let own = groups.filter { $0.value.members[node] != nil }.map {
            NodeGroup(group: $0.key, capabilities: Capabilities(), applied: LogIndex(100))
        }
        return NodeUp.voter(identity(node), boot: Self.boot, isBlank: own.isEmpty, groups: own)
    }

    // MARK: Events

    /// Starts a new node with a blank disk.
    mutating func join() throws -> NodeID {
        let node = NodeID(unchecked: "n\(1000 + nodes.count)")
        nodes.append(node)
        try say(.fact(.nodeUp(up(node))))
        return node
    }

    /// Announces that a node wants to leave.
    mutating func leave(_ node: NodeID) throws {
        try say(.fact(.nodeLeaving(identity(node), reason: "test")))
    }

    mutating func ask(_ action: Request.Action) throws {
        try say(.request(.ofOperator("r\(offset)", action)))
    }

    /// Lets time pass until the condition holds, for at most three minutes.
    mutating func run(until condition: (ClusterState) -> Bool) throws -> Bool {
        for _ in 0..<180 where !condition(state) { try step() }
        return condition(state)
    }

    private mutating func step() throws {
        now = now + .seconds(1)
        groups.updateAll { [silent] group in group.electIfLeaderIsDown { !silent.contains($0) } }
        try obey()
        try report()
        try wake()
    }

    // MARK: Evidence

    private mutating func report() throws {
        offset += 1
        let place = Position(TopicPartition(.heartbeats, 0), Offset(offset))
        let heard = Evidence.Heard(position: place, appended: now)
        for node in nodes where !silent.contains(node) {
            evidence.ingest(
                Heartbeat(identity: identity(node), boot: Self.boot, copies: []), heard,
                lease: .seconds(2))
            let led = groups.filter { $0.value.leader == node }
            evidence.ingest(report(node, led), heard, lease: .seconds(2))
            let news = led.filter(\.value.isNews)
            if news.isEmpty { continue }
            try say(.fact(.groupObserved(report(node, news))))
            for (group, _) in news { groups.update(group) { $0.isNews = false } }
        }
    }

    private func report(
        _ leader: NodeID, _ led: [(key: GroupID, value: ScriptedGroup)]
    ) -> GroupsReport {
        let entries = led.map { name, group in group.report(as: name, unreached: silent) }
        return GroupsReport(observer: identity(leader), groups: entries)
    }

    // MARK: Commands

    private mutating func obey() throws {
        let given = commands
        commands = []
        for (id, command) in given where !silent.contains(command.executor.node) {
            if case .observeGroup = command.action { continue }
            if let group = command.group { groups.update(group) { $0.apply(command) } }
            let report = CommandReport(command: id, executor: command.executor, detail: "")
            try say(.fact(.commandSucceeded(report)))
        }
    }

    // MARK: Decisions

    private mutating func say(_ content: Input.Content) throws {
        offset += 1
        let topic: Topic = if case .request = content { .requests } else { .events }
        let position = Position(TopicPartition(topic, 0), Offset(offset))
        let input = Input(
            cluster: state.id, source: .record(position, appended: now), content: content)
        _ = try decide(input, .input(position, appended: now, event: Array("{}".utf8)))
    }

    private mutating func wake() throws {
        for _ in 0..<50 {
            var isQuiet = true
            for subject in state.subjectsToEvaluate(afterReportOf: nil) {
                let input = Input(cluster: state.id, source: .manager, content: .wake(subject))
                if try decide(input, .timer(subject)) { isQuiet = false }
            }
            if isQuiet { return }
        }
        throw Violation(description: "the wake-ups do not end")
    }

    private mutating func decide(_ input: Input, _ cause: Decision.Cause) throws -> Bool {
        guard let decision = state.decision(about: input, cause, evidence: evidence, at: now) else {
            return false
        }
        let envelope = JournalEnvelope(extending: state.head, of: state.id)
        let bytes = JournalRecord(envelope, decision).bytes
        recordBytes = max(recordBytes, bytes.count)
        groupsReadMost = max(groupsReadMost, decision.evidence?.groups.count ?? 0)
        let read = try records.decision(of: bytes)
        let again = state.decide(input, evidence: read.evidence ?? Evidence(), at: now)
        if again != decision.events {
            throw Violation(description: "the stored evidence leads to other events: \(cause)")
        }
        let hash = SHA256.hash(of: bytes)
        state.evolve(read, hash: hash)
        if state.index.isKept, state.head.sequence.value.isMultiple(of: 50),
            let broken = state.checkInvariants().first
        {
            throw Violation(description: broken)
        }
        commands += read.commands(at: state.head.sequence, hash: hash)
        return true
    }
}
