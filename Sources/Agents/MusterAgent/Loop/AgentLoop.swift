package import MusterModel
internal import MusterRuntime
internal import MusterWire

/// The logic of an agent as a value: it receives inputs and returns effects. It uses no clock, disk
/// or network.
///
/// A command is carried out at most once, even after a crash (membership rule 5.3): a durable note
/// is written before the command begins. If a later process finds a note without a result, it
/// reports an unknown result. Messages stay in `outbox` until the log has acknowledged them.
/// Repeating a message has no effect.
///
/// Each input has a monotonic time of this process. `BrokerClock` estimates the broker's time.
package struct AgentLoop: Sendable {
    package let settings: AgentSettings
    package let boot: BootID
    package internal(set) var identity: NodeIdentity
    package internal(set) var phase: Phase = .looking

    /// Messages for the events topic, in order. They are removed when they are acknowledged.
    var outbox: [Letter] = []
    var commands = SortedMap<CommandID, Order>()
    var roster = SortedMap<NodeID, MemberRecord>()
    var copies = SortedMap<CommandID, CopyProgress>()
    var seen: NodeObservation?
    /// The last observed identity of the engine. A server may be without data in between.
    var engine: EngineIdentity?
    /// Whether this start was announced by its disk alone, without the identity of any data, and no
    /// command has started a server since. Data that appears then was put there by somebody else.
    var expectsNoData = false
    /// The last acknowledged fact about each group.
    var told = SortedMap<GroupID, Told>()
    /// When to report all groups as facts again; nil if there is no reason. An earlier report may
    /// reach the log after a later one, and managers would then keep the earlier configuration. Or
    /// the cluster does not know that this node leads a group.
    var tellAgainAt: Duration?
    /// Since when the members view says that this start stops, although it works; nil if it does not.
    var takenForStoppingSince: Duration?
    var doubt = LeadershipDoubt()
    /// Whether the cluster refuses the node because of its data.
    var isRefused = false
    var groupsVersion: UInt64 = 1
    /// Whether an attempt to publish a part of this version has failed, and may still reach the log.
    var isListInDoubt = false
    /// When the log received the latest part of the list, by its own clock.
    var listed = Timestamp.zero
    /// Whether entries of this version were changed or taken out.
    var isListRevised = false
    var clock = BrokerClock()
    var effects: [AgentEffect] = []
    var now: Duration = .zero
    var heartbeatDue: Duration?
    var observationDue: Duration?
    var isObserving = false
    /// When space and sizes are reported again.
    var spaceDue: Duration = .zero
    /// Records in progress that are not sent again, with their times and the marks of reports.
    var soft = SortedMap<UInt64, (sent: Duration, mark: UInt64?)>()
    var repeater: ReportRepeater
    var notes = SortedMap<UInt64, AgentNote>()
    /// When the log received the first announcement of this store, by its own clock; nil before.
    var announced: Timestamp?
    /// When the cluster suspected another disk with this node's name, after the announcement of this
    /// one; nil if that disk is heard or unknown.
    var otherSuspected: Timestamp?
    /// Whether the cluster has known the node as alive since the announcement, with either disk.
    /// Otherwise it has refused this disk, and would refuse its next start too.
    var wasNameInUse = false
    /// Whether the cluster has known this start as the current one.
    var wasCurrent = false
    var laterStart: LaterStart
    /// The next start must be later than this one, which the cluster knows; nil if the disk's own
    /// counter is right.
    package internal(set) var startToPass: Incarnation?
    /// Why another start begins after this one; nil if the agent stops.
    var reasonToBeginAnew: String?
    var failures = 0
    var retryAt: Duration = .zero
    var problems = ProblemWatch()
    var inventory = InventoryWatch()
    var answers = StopAnswers()
    var numbers = ViewNumbers()
    /// The last message about each kind of problem, so that each is logged once.
    var said = SortedMap<String, String>()
    private var tokens: UInt64

    /// The phases of an agent.
    package enum Phase: Hashable, Sendable {
        /// The first observation of the node's servers.
        case looking
        /// The announcement of the node is not acknowledged yet.
        case announcing
        case working
        /// The node asked to be removed and keeps running, at most until this time.
        case leaving(since: Duration, until: Duration)
        /// No command is begun. Those in progress are waited for until this time.
        case stopping(until: Duration)
        case ended
    }

    struct Letter: Sendable {
        var fact: Fact
        var meaning: Meaning
        var causation: String?
        /// The append in progress, and when it was sent; nil if it must be sent.
        var token: UInt64?
        var sent: Duration = .zero
    }

    /// What follows from the acknowledgement of a fact.
    enum Meaning: Hashable, Sendable {
        case announcement
        /// Groups of the announcement that follows them, or of the last one.
        case groups
        /// The complete list of problems. It may precede the announcement.
        case problems
        case observation(SortedMap<GroupID, Told>)
        case report(CommandID)
        /// The space of the disk, or sizes of replicas.
        case space
        case inventory
        case farewell
        case other
    }

    /// The content of a fact about a group.
    struct Told: Hashable, Sendable {
        var state: ServerState
        var leader: NodeID?
        var term: Term
        var members: [Member]
        var pending: Bool
        var replicas: UInt32?
        var isAtMost: Bool
        var incarnation: GroupIncarnation?
        /// Only a confirmed view replaces another incarnation.
        var provesIncarnation: Bool
    }

    /// A command that this agent has accepted, and its progress.
    struct Order: Sendable {
        var executor: NodeIdentity
        /// nil if it is only known from the local journal.
        var command: Command?
        var notAfter: Timestamp
        var stage: Stage

        enum Stage: Sendable {
            /// Waits until the broker's time is known.
            case waiting
            /// The note of its start is being written.
            case beginning
            case running
            /// Its result is being written or reported.
            case ended(CommandOutcome)
            case reported
        }
    }

    /// An agent at the start of its process.
    ///
    /// - Parameters:
    ///   - identity: includes the durable number of this start.
    ///   - memory: the notes of earlier processes.
    ///   - tokens: no token up to this is used: answers to an earlier loop may still arrive.
    package init(
        settings: AgentSettings, identity: NodeIdentity, boot: BootID, memory: AgentMemory,
        now: Duration, after tokens: UInt64 = 0
    ) {
        self.settings = settings
        self.identity = identity
        self.boot = boot
        self.now = now
        self.tokens = tokens
        repeater = ReportRepeater(boot: boot)
        laterStart = LaterStart(now: now)
        recall(memory)
    }

    /// Handles inputs in order.
    package mutating func handle(_ inputs: [AgentInput], now: Duration) -> [AgentEffect] {
        self.now = max(self.now, now)
        for input in inputs where phase != .ended { handle(input) }
        if phase != .ended { goOn() }
        defer { effects = [] }
        return effects
    }

    /// When to call the loop at the latest; nil if only an input can lead to work.
    package var wakeUp: Duration? {
        var moments = [heartbeatDue, isObserving ? nil : observationDue ?? now]
        if outbox.contains(where: mayGo) { moments.append(retryAt) }
        switch phase {
        case .leaving(_, let until), .stopping(let until): moments.append(until)
        case .looking, .announcing, .working, .ended: break
        }
        return moments.compactMap { $0 }.min()
    }

    private mutating func handle(_ input: AgentInput) {
        switch input {
        case .command(let record): receive(record)
        case .member(let record): hear(record)
        case .appended(let token, let moment): acknowledge(token, moment)
        case .appendFailed(let token, let failure): fail(token, failure)
        case .noted(let token): noted(token, failure: nil)
        case .noteFailed(let token, let reason): noted(token, failure: reason)
        case .observed(var observation):
            if let store = observation.store, store != identity.store {
                // The store was renewed while this observation was on its way.
                isObserving = false
            } else if isEmptied(observation) {
                // The announced disk does not exist any more.
                beginAnew("the data of the node is gone: its disk is empty now")
            } else {
                numbers.number(&observation.groups, by: identity)
                observed(observation)
                if let question = answers.observed(observation) {
                    effects.append(.answer(question))
                }
            }
        case .notObserved(let problem):
            isObserving = false
            let what = phase == .looking ? ", so the node is not announced yet" : ""
            sayOnce(
                "observation", .warning,
                "the servers of the node cannot be observed\(what): \(problem.sentence)")
            let reason = phase == .looking ? problems.steady(problem, now: now) : problem
            // What a removal would cause matters most when the servers have failed.
            publish([reason] + (seen?.problems.filter(\.followsRemoval) ?? []))
            if let question = answers.observed(nil) { effects.append(.answer(question)) }
        case .answered(let machine, let check):
            if answers.complete(machine, check) { heartbeatDue = now }
        case .diskReplaced(let reason):
            isObserving = false
            // A command that clears the disk has not ended yet.
            if !commands.contains(where: { $0.value.isUnderWay }) { beginAnew(reason) }
        case .failed(let error): halt(error)
        case .progress(let id, let progress): self.progress(id, progress)
        case .finished(let id, let outcome): finished(id, outcome)
        case .storeRenewed(let id, let identity): renewed(id, identity)
        case .storeKept(let id, let reason): notRenewed(id, reason)
        case .said(let fact): post(fact, .other)
        case .stop(let leave, let reason): stop(leave: leave, reason: reason)
        }
    }

    /// Does everything that follows from the time and the inputs.
    private mutating func goOn() {
        followLaterStart()
        if phase == .ended { return }
        contradictAnnouncedStop()
        if observationDue.map({ now >= $0 }) ?? true, !isObserving {
            isObserving = true
            observationDue = now + settings.observationInterval
            numbers.begin(roster)
            answers.beginObservation(for: ownRecord?.question, now: now)
            effects.append(.observe)
        }
        if phase != .looking, phase != .announcing {
            beginWaiting()
            if heartbeatDue.map({ now >= $0 }) ?? true { beat() }
        }
        goOnStopping()
        flush()
    }

    /// Whether the node had data and has none now, without a command that cleared it.
    private func isEmptied(_ observation: NodeObservation) -> Bool {
        // The data may have vanished before this start has seen it.
        guard phase == .working, let seen, !seen.blank || observation.hasLostData else {
            return false
        }
        return observation.isOfDisk && observation.blank
            && !commands.contains { $0.value.isUnderWay }
    }

    mutating func token() -> UInt64 {
        tokens += 1
        return tokens
    }

    mutating func say(_ level: LogLevel, _ text: String) { effects.append(.say(level, text)) }

    /// Logs a message about a problem unless it is the same as the last one. An empty text means
    /// that the problem is over.
    mutating func sayOnce(_ trouble: String, _ level: LogLevel, _ text: String) {
        if said[trouble] == text || text.isEmpty && said[trouble] == nil { return }
        said[trouble] = text.isEmpty ? nil : text
        if !text.isEmpty { say(level, text) }
    }

    mutating func halt(_ error: AgentError) {
        phase = .ended
        effects.append(.halt(error))
    }
}
