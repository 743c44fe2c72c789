import MusterCore
import MusterModel
import MusterState
import MusterTesting
import MusterWire

/// The core of one cluster with simulated nodes and groups. A seed determines everything that
/// happens.
///
/// The walk contains a minimal manager, which decides and folds, and two `ScriptedGroup`s.
/// Commands are carried out late, partly, more than once or never. The invariants of the state are
/// checked after each decision.
struct CoreWalk {
    /// A broken rule, and the step after which it was found.
    struct Violation: Error, CustomStringConvertible {
        var description: String
    }

    var random: SeededGenerator
    var state = ClusterState(id: ClusterID(unchecked: "orders"), genesis: .zero)
    var evidence = Evidence()
    var now = Timestamp(milliseconds: 1_000_000)
    var nodes: [WalkNode] = []
    var groups: [WalkGroup] = []
    /// All commands decided so far. Each of them may be carried out at any later time.
    var commands: [(id: CommandID, command: Command)] = []
    /// Facts that were sent once and may be sent again.
    var sentFacts: [Fact] = []
    var step = 0
    var decisionCount = 0
    /// The kinds of events that were decided.
    var eventKinds: Set<String> = []
    private var lastEvents: [Event] = []
    var requestCount = 0
    private var offset: UInt64 = 0

    init(seed: UInt64) {
        random = SeededGenerator(seed: seed)
        nodes = (1...6).map { WalkNode(number: $0) }
        groups = (1...2).map { WalkGroup(number: $0, voters: nodes[0..<3].map(\.identity)) }
    }

    // MARK: The minimal manager

    mutating func ask(_ content: Input.Content) throws {
        offset += 1
        let position = Position(TopicPartition(.events, 0), Offset(offset))
        let input = Input(
            cluster: state.id, source: .record(position, appended: now), content: content,
            correlation: "c\(offset)")
        _ = try decide(input, .input(position, appended: now, event: []))
        try wake()
    }

    /// Wakes one subject, as the manager does on its own initiative.
    mutating func look(at subject: Subject) throws {
        let input = Input(cluster: state.id, source: .manager, content: .wake(subject))
        _ = try decide(input, .timer(subject))
        try wake()
    }

    mutating func heard() -> Evidence.Heard {
        offset += 1
        return Evidence.Heard(
            position: Position(TopicPartition(.heartbeats, 0), Offset(offset)), appended: now)
    }

    /// Wakes all subjects until none of them causes a decision.
    mutating func wake() throws {
        for _ in 0..<200 {
            var isQuiet = true
            for subject in state.subjectsToEvaluate(afterReportOf: nil) {
                let input = Input(
                    cluster: state.id, source: .manager, content: .wake(subject))
                if try decide(input, .timer(subject)) { isQuiet = false }
            }
            if isQuiet { return try checkRest() }
        }
        throw violation("the subjects do not become quiet:\n\(lastEvents)")
    }

    private mutating func decide(_ input: Input, _ cause: Decision.Cause) throws -> Bool {
        guard let decision = state.decision(about: input, cause, evidence: evidence, at: now) else {
            return false
        }
        let events = decision.events
        if !state.reproduces(decision, about: input) {
            throw violation("the recorded evidence leads to other events")
        }
        decisionCount += 1
        try check(decision)
        lastEvents = lastEvents.suffix(5) + events
        for event in events {
            eventKinds.insert("\(event.kind)")
            if case .change(.started(let change, _)) = event {
                eventKinds.insert("started: \(change.kind)")
            }
            if case .change(.ended(let node, nil)) = event, let kind = state.changes[node]?.kind {
                eventKinds.insert("completed: \(kind)")
            }
            if case .node(.removed(_, _, let reason)) = event {
                eventKinds.insert("removed: \(reason)")
            }
        }
        let number = UInt64(decisionCount)
        let hash = Hash(words: (number &* 0x9E37_79B9_7F4A_7C15, number, 0, 0))
        state.evolve(decision, hash: hash)
        commands += decision.commands(at: state.head.sequence, hash: hash)
        if let text = state.checkInvariants().first { throw violation("\(text)\n\(events)") }
        if case .record(let position, _) = input.source,
            state.next[position.partition] != position.offset.next
        {
            throw violation("a decided input is still expected")
        }
        return true
    }

    /// Checks that each command has proofs without a refusal, that its decision contains evidence,
    /// and that the number of voters changes by at most one.
    private func check(_ decision: Decision) throws {
        for event in decision.events {
            guard case .command(.issued(let command, let proofs)) = event else { continue }
            guard let proof = proofs.first, proofs.allSatisfy({ $0.refusal == nil }),
                decision.evidence != nil
            else {
                throw violation("\(command.action) has no proof that allows it")
            }
            let names = decision.evidence?.groups[proof.group]?.view?.view.members
            let voters = names?.filter { $0.member.role == .voter }.count ?? 0
            let after = Int(proof.votersAfter)
            if abs(after - voters) > 1 { throw violation("\(voters) voters become \(after)") }
        }
    }

    /// Checks a rule that may be broken between two decisions, but must hold when all subjects are
    /// quiet.
    private func checkRest() throws {
        for (node, known) in state.nodes where known.removal != nil && !state.isMember(node) {
            throw violation("\(node) has a pending removal but is not a member")
        }
    }

    func violation(_ text: String) -> Violation {
        Violation(description: "step \(step): \(text)")
    }
}

/// A machine with a disk. It is running or stopped.
struct WalkNode {
    var identity: NodeIdentity
    var boot: Identifier
    var isUp = true
    var isBlank: Bool
    let role: Role

    init(number: Int) {
        role = number > 4 ? .replica : .voter
        identity = NodeIdentity(
            node: NodeID(unchecked: "n\(number)"),
            store: Identifier(high: 1, low: UInt64(number)), start: Incarnation(1))
        boot = Identifier(high: 2, low: UInt64(number))
        isBlank = number > 3
    }

    func up(_ groups: [WalkGroup]) -> NodeUp {
        NodeUp(
            identity: identity, boot: boot, role: role, blank: isBlank,
            engine: isBlank ? nil : EngineIdentity(cluster: "e", recoveryEpoch: 0), address: "",
            zone: "", groupsVersion: 1,
            groups: groups.map {
                NodeGroup(group: $0.id, capabilities: $0.capabilities, applied: nil)
            })
    }
}

/// A Raft group with the capabilities of its engine.
struct WalkGroup {
    let id: GroupID
    var capabilities: Capabilities
    var raft: ScriptedGroup

    init(number: Int, voters: [NodeIdentity]) {
        id = GroupID(unchecked: "g\(number)")
        capabilities = Capabilities(
            startsAfterAdd: number == 2, seed: number == 1 ? .external : .raft,
            demote: number == 1 || number == 2)
        raft = ScriptedGroup(voters: voters)
        raft.leader = voters[number - 1].node
    }
}
