internal import MusterCore
import MusterList
internal import MusterLog
package import MusterModel
import MusterRaftMachine
internal import MusterState
package import MusterWire

/// Decides a recorded input again, with the state that the record extends and the evidence that it
/// contains, and describes the differences.
package struct DecisionCheck {
    /// In the form that views read.
    private let decision: Decision
    private let recorded: AnyDecision
    private let state: AnyCluster
    private let position: Position
    /// The differences; empty if there are none.
    package private(set) var findings: [AuditFinding] = []

    /// - Parameters:
    ///   - state: the state that the decision extends.
    ///   - position: the position of its record.
    package init(
        _ recorded: AnyDecision, on state: AnyCluster, at position: Position, _ inputs: InputReader
    ) {
        self.init(RecordedDecision(recorded, inputs), on: state, at: position)
    }

    init(_ recorded: RecordedDecision, on state: AnyCluster, at position: Position) {
        self.recorded = recorded.decision
        decision = recorded.described
        self.state = state
        self.position = position
        checkOrder()
        if let input = input(recorded.input) { decide(input) }
    }

    private mutating func find(
        _ sentence: String, _ kind: AuditFinding.Kind = .contradictory, decided: [Event] = []
    ) {
        let sequence = state.head.sequence.next
        var finding = AuditFinding(
            kind, position, state.id, sequence, "decision \(sequence): \(sentence)")
        finding.decided = decided
        finding.manager = decision.manager
        if kind == .decidedOtherwise { finding.recorded = decision.events }
        findings.append(finding)
    }

    /// Whether the decision follows the one before it.
    private mutating func checkOrder() {
        if decision.at < state.at {
            find("its time \(decision.at) is before the last one's, \(state.at)")
        }
        for position in decision.considered
        where position.offset <= state.next[position.partition] ?? .zero {
            find(
                "it says that less of \(position.partition) was considered than the decision "
                    + "before it")
        }
        switch decision.cause {
        case .input(let position, _, _), .manager(.unreadable(let position, _)):
            if position.offset < state.next[position.partition] ?? .zero {
                find("its input at \(position) was passed before: it takes effect twice, or late")
            }
        case .timer, .manager(.skipped), .manager(.inputsLost), .manager(.restored),
            .manager(.recordsLost):
            break
        }
    }

    /// The input to decide again; nil if there is none.
    private mutating func input(_ parsed: Result<Input?, JSONReadError>?) -> Input? {
        switch decision.cause {
        case .timer(let subject):
            return Input(cluster: state.id, source: .manager, content: .wake(subject))
        case .manager(let cause):
            let isRefusal = decision.events.allSatisfy { event in
                if case (.unreadable, .request(.rejected)) = (cause, event) { true } else { false }
            }
            if !isRefusal { find("it is about the manager itself and decides something") }
            return nil
        case .input(_, let appended, _):
            do {
                guard var input = try parsed?.get() else {
                    find("it answers what is only heard, never decided")
                    return nil
                }
                if input.cluster != state.id { find("it answers an input of \(input.cluster)") }
                input.cluster = state.id
                if !isTimely(appended) {
                    find("its time is \(decision.at), its input's is \(appended)")
                }
                return input
            } catch {
                find("the input that it answers cannot be read: \(error)", .unreadable)
                return nil
            }
        }
    }

    /// Whether the decision has the time of its input, or the time of the log if the input's time
    /// is far ahead.
    private func isTimely(_ appended: Timestamp) -> Bool {
        if decision.at == max(appended, state.at) { return true }
        return decision.at >= state.at && appended - decision.at > LogClock.leapMin
    }

    private mutating func decide(_ input: Input) {
        func name(_ principal: Principal?) -> String { principal?.text ?? "nobody" }
        let origin = input.origin(of: decision.events, in: state.raft ?? .zero)
        if origin.principal != decision.principal {
            find(
                "it names \(name(decision.principal)) as the one who asked, its input "
                    + name(origin.principal))
        }
        if origin.correlation != decision.correlation {
            find(
                "it says that it belongs to \(decision.correlation), its input belongs to "
                    + origin.correlation)
        }
        guard
            let (events, isSame) = repeatInList(input)
                ?? state.raft.map({ repeatInRaft(input, $0) })
        else { return }
        if !isSame {
            if decision.events == input.shortDelayRefusal(state.described.requests) { return }
            find(
                "computing it again gives another result (it was decided by version "
                    + "\(decision.manager.version))", .decidedOtherwise, decided: events)
        } else if events.isEmpty {
            find("it decides nothing, and no manager writes such a record")
        }
    }

    private func repeatInRaft(_ input: Input, _ raft: ClusterState) -> (
        events: [Event], isSame: Bool
    ) {
        let events = raft.decide(input, evidence: decision.evidence ?? Evidence(), at: decision.at)
        guard case .single = recorded.content,
            decision.kindChoice == nil
                || decision.kindChoice == state.kindChoice(for: input, decided: events)
        else { return (events, false) }
        return (
            events, events == decision.events || decision.isLegacyEquivalent(of: events, in: raft)
        )
    }

    /// Nil if the rules of Raft decide the input.
    private func repeatInList(_ input: Input) -> (events: [Event], isSame: Bool)? {
        if state.list == nil, !state.isKindOpen { return nil }
        let known = recorded.ofList
        guard
            let again = state.decisionOfList(
                on: input, given: known.evidence, at: decision.at, allowsShortDelay: true)
        else { return nil }
        var events: [Event] { again.described.events }
        if let digest = known.digest, digest != input.digest { return (events, false) }
        switch (recorded.content, again.content) {
        case (.list(let first), .list(let second)):
            let isSame = first.events == second.events && first.statement == second.statement
            return (isSame ? decision.events : events, isSame)
        case (.single, .single): return (events, events == decision.events)
        case (.list, .single): return (events, false)
        // A record of 0.46.0 has values that mean nothing to a list, so only its outcome is compared.
        case (.single, .list):
            let outcome = events.compactMap(ListEvent.init(translating:)).map(
                \.withDefaultsOfFormat1)
            return (events, outcome == known.events)
        }
    }
}

extension Input.Content {
    /// Whether the decision also depends on evidence that only its manager had.
    package var restsOnEvidence: Bool {
        switch self {
        case .fact(.nodeReportedDown), .fact(.nodeReportedUp), .fact(.commandFailed), .wake: true
        case .fact, .request: false
        }
    }
}
