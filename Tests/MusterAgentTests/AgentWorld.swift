import MusterAgent
import MusterCore
import MusterLog
import MusterModel
import MusterRuntime
import MusterWire

/// A simulated environment of an agent: a log that acknowledges records, a disk that stores notes,
/// and an executor with a given outcome. Effects are performed one by one, so that a crash is
/// possible between any two of them.
struct AgentWorld {
    static let cluster = ClusterID(unchecked: "orders")
    static let node = NodeID(unchecked: "n1")
    static let store = Identifier(high: 0, low: 1)
    static let group = GroupID(unchecked: "g1")

    var loop: AgentLoop
    /// The durable notes.
    var disk: [AgentNote] = []
    /// The messages in the log, acknowledged or not.
    var log: [InputMessage] = []
    /// The commands that the executor has received.
    var executed: [Work] = []
    var remarks: [(level: LogLevel, text: String)] = []
    /// The repairs that the executor was told to make. They end only when the test says so.
    var repairs: [[NodeProblem]] = []
    var halted: String?
    /// The engine clusters to which the store was bound again.
    var boundAnew: [String] = []
    /// How often the disk got a new store.
    var renewals = 0
    var hasEnded = false
    var now: Duration = .zero
    /// The clock of the broker. It advances with `now`.
    var broker = Timestamp(milliseconds: 1_000_000)

    /// The outcome of each command; nil if the executor does not finish.
    var outcome: CommandOutcome? = .succeeded(detail: "done")
    var observation = NodeObservation(blank: true)
    /// What the engine's own check says.
    var check = EngineCheck.answered()
    /// The error when a note is written; nil if the disk works.
    var diskError: String?
    /// Why the disk is not blank after `prepareNode`; nil if it is blank.
    var remainingData: String?
    /// The error when a record is appended; nil if the log works.
    var logError: LogError?

    private var queue: [AgentEffect] = []
    private var start: UInt64 = 1

    init(_ change: (inout AgentSettings) -> Void = { _ in }) {
        var settings = AgentSettings(cluster: Self.cluster)
        change(&settings)
        loop = Self.loop(settings, start: 1, AgentMemory(), .zero)
    }

    static func loop(
        _ settings: AgentSettings, start: UInt64, _ memory: AgentMemory, _ now: Duration
    ) -> AgentLoop {
        AgentLoop(
            settings: settings,
            identity: NodeIdentity(node: node, store: store, start: Incarnation(start)),
            boot: Identifier(high: 0, low: start), memory: memory, now: now)
    }

    var identity: NodeIdentity { loop.identity }

    // MARK: Progress

    mutating func give(_ inputs: AgentInput...) { give(inputs) }

    mutating func give(_ inputs: [AgentInput]) { queue += loop.handle(inputs, now: now) }

    /// Performs all effects, and those that follow from their results.
    ///
    /// - Parameter steps: the maximum number of effects.
    /// - Returns: the number of effects that were performed.
    @discardableResult
    mutating func settle(steps: Int = .max) -> Int {
        var done = 0
        while done < steps, !queue.isEmpty {
            let answers = perform(queue.removeFirst())
            done += 1
            if !answers.isEmpty { give(answers) }
        }
        return done
    }

    /// Performs the next effect and discards the answer, like a crash directly after the effect.
    mutating func performUnanswered() {
        if !queue.isEmpty { _ = perform(queue.removeFirst()) }
    }

    mutating func wait(_ time: Duration) {
        now += time
        broker = broker + time
        give()
        settle()
    }

    /// Replaces the process with a new one on the same disk.
    mutating func restart() {
        start += 1
        queue = []
        var memory = AgentMemory()
        for note in disk { memory.fold(note) }
        loop = Self.loop(loop.settings, start: start, memory, now)
    }

    /// Starts the agent, so that it accepts commands.
    mutating func begin() {
        give()
        settle()
        wait(.milliseconds(10))
    }

    private mutating func perform(_ effect: AgentEffect) -> [AgentInput] {
        switch effect {
        case .append(let token, let message, _):
            if let logError { return [.appendFailed(token: token, logError)] }
            log.append(message)
            return [.appended(token: token, at: broker)]
        case .note(let token, let note):
            if let diskError { return [.noteFailed(token: token, reason: diskError)] }
            disk.append(note)
            return [.noted(token: token)]
        case .carryOut(let work):
            executed.append(work)
            return outcome.map { [.finished(work.id, $0)] } ?? []
        case .observe: return [.observed(observation)]
        case .repair(let announced):
            repairs.append(announced)
            return []
        case .answer(let question):
            return [.answered(StopAnswer.Machine(start: 1), question.needsCheck ? check : nil)]
        case .renewStore(let id):
            if let remainingData { return [.storeKept(id, reason: remainingData)] }
            renewals += 1
            let new = NodeIdentity(
                node: Self.node, store: Identifier(high: 9, low: 9), start: Incarnation(1))
            return [.storeRenewed(id, new)]
        case .say(let level, let text):
            remarks.append((level, text))
            return []
        case .rebindStore(let engine):
            boundAnew.append(engine)
            return []
        case .halt(let error):
            halted = "\(error)"
            return []
        case .ended:
            hasEnded = true
            return []
        }
    }

    // MARK: Commands

    func command(
        _ number: UInt64, _ action: Command.Action = .removeMember, executor: NodeIdentity? = nil,
        of subject: NodeIdentity? = nil, validFor: Duration = .seconds(20),
        cluster: ClusterID = AgentWorld.cluster, group: GroupID? = AgentWorld.group
    ) -> CommandRecord {
        let other = NodeIdentity(
            node: NodeID(unchecked: "n2"), store: Identifier(high: 0, low: 2), start: Incarnation(1)
        )
        let subject = subject ?? (action.isOnOwnNode ? identity : other)
        return CommandRecord(
            cluster: cluster,
            id: CommandID(sequence: SequenceNumber(number), index: 0, prefix: number),
            command: Command(
                action: action, group: group, node: subject.node, store: subject.store,
                executor: executor ?? identity, require: nil,
                notAfter: broker + validFor, attempt: 1),
            correlation: "")
    }

    // MARK: Messages of the agent

    var facts: [Fact] {
        log.compactMap { if case .fact(let fact) = $0.content { fact } else { nil } }
    }

    /// The reports about the end of a command.
    func reports(_ id: CommandID) -> [Fact] {
        facts.filter {
            switch $0 {
            case .commandSucceeded(let report), .commandFailed(let report, _),
                .commandOutcomeUnknown(let report):
                report.command == id
            default: false
            }
        }
    }

    func failure(_ id: CommandID) -> CommandFailure? {
        reports(id).compactMap {
            if case .commandFailed(_, let failure) = $0 { failure } else { nil }
        }.first
    }

    var heartbeats: Int {
        log.count { if case .heartbeat = $0.content { true } else { false } }
    }
}
