import MusterJournal
import MusterModel
import MusterViews
import MusterWire

struct WhyDecision: ResultObject {
    let entry: HistoryEntry
    /// The node that was asked about; nil: all evidence is shown.
    private let node: NodeID?
    private let cause: CauseView
    private let events: [WhyEvent]

    /// - Parameter later: the information in later decisions about commands and requests.
    init(
        _ entry: HistoryEntry, about node: NodeID?, policy: Policy?, _ later: WhyOutcomes,
        _ inputs: InputReader
    ) {
        self.entry = entry
        self.node = node
        cause = CauseView(entry.decision, inputs)
        let commands = entry.commands
        events = entry.decision.events.enumerated().map { index, event in
            let command = commands.first { $0.index == UInt32(index) }
            return WhyEvent(
                event: event, sentence: Messages.sentence(event, policy),
                rule: Messages.rule(event, policy), joined: later.joined(event),
                command: command, outcome: command.flatMap(later.outcome(of:)))
        }
    }

    static let form = ResultForm<WhyDecision>([
        .init("seq", "the number of the decision") { $0.entry.sequence },
        .init("at", "the time of the decision") { $0.entry.decision.at },
        .init("offset", "the offset of the decision's record in the journal partition") {
            $0.entry.position.offset
        },
        .init("hash", "the hash of the decision's record") { $0.entry.hash },
        .init("kind", "the kind of cause") { $0.cause.kind },
        .init("cause", "the description of the cause") { $0.cause.sentence },
        .init("event", "the id of the input") { $0.cause.eventID },
        .init("principal", "the requester") { $0.entry.decision.principal },
        .init("sender", "who sent the input: account, machine and credential") { $0.cause.sender },
        .init("claimedSource", "the source that the input names; it is not proved") {
            $0.cause.claimedSource
        },
        .init("correlation", "an id that all consequences of one input share") {
            $0.entry.decision.correlation.unlessEmpty
        },
        .init("heard", "the evidence for the decision") { $0.evidence },
        .init("events", "the events of the decision") { $0.events },
    ])

    var lines: [String] {
        var lines = ["\(Messages.moment(entry.decision.at))  decision \(entry.sequence)"]
        func add(_ label: String, _ text: String?) {
            guard let text else { return }
            lines.append("    " + label + String(repeating: " ", count: 9 - label.count) + text)
        }
        let source = cause.claimedSource.map { "; source \($0) (claimed, not proved)" } ?? ""
        add(cause.kind.rawValue, cause.sentence + source)
        add("sender", cause.sender)
        for text in evidence { add("evidence", text) }
        for each in events where !repeats(each.event) {
            for proof in each.event.proofs { add("proof", Messages.line(proof)) }
            if let command = each.command {
                add("command", "\(each.happening) (\(command))")
            } else {
                add("event", each.happening)
            }
            add("joins", each.joined)
            add("rule", each.rule)
            add("outcome", each.outcome)
        }
        let others = Set(events.map(\.event).filter(repeats).compactMap(\.subject.node)).sorted()
        if !others.isEmpty {
            add("also", "the same events for \(others.map(\.text).joined(separator: " "))")
        }
        return lines
    }

    /// Whether an event about another node is like the events about the requested one. Nodes often
    /// fall silent and return together.
    private func repeats(_ event: Event) -> Bool {
        if case .list(.noted) = event { return true }
        guard let node, let subject = event.subject.node, subject != node else { return false }
        switch event {
        case .node(.suspected), .node(.down), .node(.returned), .node(.matchNoted),
            .removal(.scheduled),
            .removal(.rescheduled), .removal(.cancelled):
            return entry.decision.events.contains { $0.subject.node == node }
        default: return false
        }
    }

    /// The evidence about the requested node and those that fell silent with it.
    private var evidence: [String] {
        guard let evidence = entry.decision.evidence else { return [] }
        var nodes = node.map { Set([$0]) }
        for case .cluster(.frozen(let silent)) in entry.decision.events { nodes?.formUnion(silent) }
        return Messages.seen(evidence, of: nodes, at: entry.decision.at)
    }
}

private struct WhyEvent: ResultObject {
    let event: Event
    let sentence: String
    let rule: String?
    let joined: String?
    let command: CommandID?
    let outcome: String?

    /// The event as a sentence, without the parts that the label and the proofs already contain.
    var happening: String {
        if case .command(.issued(let command, _)) = event { return Messages.action(command) }
        return sentence + (event.obstacle.map { " [\($0.code.rawValue)]" } ?? "")
    }

    static let form = ResultForm<WhyEvent>([
        .init("event", "the kind of event") { "\($0.event.kind)" },
        .init("sentence", "the description of the event") { $0.sentence },
        .init("refusal", "the code of the reason in the description; absent: none") {
            $0.event.obstacle?.code
        },
        .init("rule", "the rule that led to the event, with the values of the policy at that time")
        {
            $0.rule
        },
        .init("joins", "the earlier change that a request waits for") { $0.joined },
        .init("command", "the id of the command") { $0.command },
        .init("outcome", "the outcome of the command") { $0.outcome },
        .init("proofs", "the proofs for the event") { $0.event.proofs },
    ])
}

/// The information in later decisions about earlier ones: the outcomes of commands, and the changes
/// that were already in progress when somebody requested them again.
struct WhyOutcomes {
    private var outcomes: [CommandID: [(sequence: SequenceNumber, text: String)]] = [:]
    private var joined: [RequestID: String] = [:]

    /// - Parameter entries: decisions, oldest first. Earlier changes are unknown.
    init(_ entries: [HistoryEntry]) {
        var issued: [CommandID: Timestamp] = [:]
        var running: [StepPlace: CommandID] = [:]
        var changes: [NodeID: Change] = [:]
        for entry in entries {
            for id in entry.commands {
                issued[id] = entry.decision.at
                if let place = entry.decision.stepPlace { running[place] = id }
            }
            for event in entry.decision.events {
                takeOutcome(event, entry, issued, running)
                takeChange(event, entry, &changes)
            }
        }
    }

    private mutating func takeOutcome(
        _ event: Event, _ entry: HistoryEntry, _ issued: [CommandID: Timestamp],
        _ running: [StepPlace: CommandID]
    ) {
        let id: CommandID
        var text: String
        switch event {
        case .command(.reported(let command, _, _)):
            // The same decision may contain more details.
            if outcomes[command]?.last?.sequence == entry.sequence { return }
            (id, text) = (command, "the agent reported success")
        case .command(.failed(let command, _, _, let failure, _)):
            (id, text) = (command, "failed (\(Messages.words(failure)))")
        case .command(.inDoubt(let command, _, _)): (id, text) = (command, "unknown")
        case .command(.doubtResolved(let command, _, _, let hadEffect)):
            (id, text) = (command, hadEffect ? "observed" : "no effect observed")
        case .step(.done(let owner, let group, _, _)):
            // The effect is often observed before the report of the agent is read.
            let step = StepPlace(owner, group)
            guard let command = running[step], outcomes[command] == nil else { return }
            (id, text) = (command, "observed")
        default: return
        }
        if let start = issued[id] { text += " after \(Messages.length(entry.decision.at - start))" }
        if case .command(.inDoubt) = event {
            text += "; Muster observes the group and does not repeat the command"
        }
        outcomes[id, default: []].append((entry.sequence, text))
    }

    private mutating func takeChange(
        _ event: Event, _ entry: HistoryEntry, _ changes: inout [NodeID: Change]
    ) {
        switch event {
        case .request(.accepted(let id, let node)):
            var started = node
            // A change that is repeated in the decision has a new request.
            for case .change(.started(let change, _)) in entry.decision.events
            where started == nil && change.requests.count > 1 {
                started = change.node
            }
            if let change = started.flatMap({ changes[$0] }) {
                joined[id] = Messages.joined(change, by: id, at: entry.decision.at)
            }
        case .change(.started(let change, _)): changes[change.node] = change
        case .change(.ended(let node, _)), .node(.removed(let node, _, _)),
            .node(.joined(let node)):
            changes[node] = nil
        default: break
        }
    }

    /// Nil if no later decision mentions the command.
    func outcome(of id: CommandID) -> String? {
        outcomes[id]?.map { "\($0.text) (decision \($0.sequence))" }.joined(separator: ", ")
    }

    /// The decisions that mention the outcome of one of the commands.
    func decisions(of commands: [CommandID]) -> Set<SequenceNumber> {
        Set(commands.flatMap { outcomes[$0] ?? [] }.map(\.sequence))
    }

    /// The earlier change that an accepted request waits for.
    func joined(_ event: Event) -> String? {
        guard case .request(.accepted(let id, _)) = event else { return nil }
        return joined[id]
    }
}
