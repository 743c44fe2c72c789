internal import MusterCore
internal import MusterLog
package import MusterModel
internal import MusterState
package import MusterWire

/// Decides a recorded input again, with the state that the record extends and the evidence that it
/// contains, and describes the differences.
package struct DecisionCheck {
    private let decision: Decision
    private let state: ClusterState
    private let position: Position
    /// The differences; empty if there are none.
    package private(set) var findings: [AuditFinding] = []

    /// - Parameters:
    ///   - state: the state that the decision extends.
    ///   - position: the position of its record.
    package init(
        _ decision: Decision, on state: ClusterState, at position: Position, _ inputs: InputReader
    ) {
        self.decision = decision
        self.state = state
        self.position = position
        checkOrder()
        if let input = input(inputs) { decide(input) }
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
    private mutating func input(_ inputs: InputReader) -> Input? {
        switch decision.cause {
        case .timer(let subject):
            return Input(cluster: state.id, source: .manager, content: .wake(subject))
        case .manager(let cause):
            let isRefusal = decision.events.allSatisfy { event in
                if case (.unreadable, .request(.rejected)) = (cause, event) { true } else { false }
            }
            if !isRefusal { find("it is about the manager itself and decides something") }
            return nil
        case .input(let position, let appended, let event):
            do {
                let incoming = try inputs.read(position.partition.topic, causeEvent: event)
                guard var input = incoming.input(at: position, appended: appended) else {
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
        let origin = input.origin(of: decision.events, in: state)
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
        let evidence = decision.evidence ?? Evidence()
        let events = state.decide(input, evidence: evidence, at: decision.at)
        if events != decision.events {
            if decision.events == input.shortDelayRefusal(state.requests) { return }
            if decision.isLegacyEquivalent(of: events, in: state) { return }
            find(
                "computing it again gives another result (it was decided by version "
                    + "\(decision.manager.version))", .decidedOtherwise, decided: events)
        } else if events.isEmpty {
            find("it decides nothing, and no manager writes such a record")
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
