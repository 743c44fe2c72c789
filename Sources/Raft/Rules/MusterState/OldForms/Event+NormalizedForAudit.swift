package import MusterModel

// Lets an audit compare the decisions of old releases with what the present rules decide. Those
// releases recorded no `EndingCause`, and some of them had no seats.

extension Decision {
    /// Whether an old release wrote this decision, and its events are equivalent to `decided`, the
    /// events of the present rules.
    ///
    /// - Parameter state: the state before the decision.
    package func isLegacyEquivalent(of decided: [Event], in state: ClusterState) -> Bool {
        let decided = decided.map(\.withoutEndingCause)
        if decided == events.map(\.withoutOldRequestType) { return true }
        return !events.contains(where: \.setsSeats)
            && (state.hasLegacySteps || events.contains(where: \.hasLegacySteps))
            && decided.flatMap(\.normalizedForAudit) == events.flatMap(\.normalizedForAudit)
    }
}

extension Event {
    fileprivate var withoutOldRequestType: Event {
        guard case .request(.waits(var waiting)) = self else { return self }
        waiting.oldType = nil
        return .request(.waits(waiting))
    }

    fileprivate var withoutEndingCause: Event {
        func stripped(_ refusal: Refusal?) -> Refusal? {
            var refusal = refusal
            if refusal?.endingCause != nil { refusal?.numbers = [] }
            return refusal
        }
        return switch self {
        case .change(.ended(let node, let why)): .change(.ended(node, stripped(why)))
        case .move(.ended(let group, let why)): .move(.ended(group, stripped(why)))
        case .proposal(.ended(let rule, let node, let why)):
            .proposal(.ended(rule, node, stripped(why)))
        case .request(.completed(let id, let why)): .request(.completed(id, stripped(why)))
        default: self
        }
    }

    /// Whether the event has a format that only old releases wrote.
    fileprivate var hasLegacySteps: Bool {
        switch self {
        case .change(.started(let change, _)): !change.oldSteps.isEmpty
        case .move(.started(_, let move, _)): !move.change.oldSteps.isEmpty
        case .step(.started(_, nil, _)): true
        default: false
        }
    }

    /// The event without the bookkeeping of steps, which differs between releases. Events about
    /// steps and commands get a placeholder as their node, because old releases named a different
    /// node there.
    fileprivate var normalizedForAudit: [Event] {
        switch self {
        case .old(.seatsDerived): return []
        case .seats(let event):
            guard event.seats.map(\.want) == [.stopped] else { return [] }
            return [.step(.started(Self.placeholderNode, nil, .stop))]
        case .step(.started(_, let group, let name)):
            return [.step(.started(Self.placeholderNode, group, name))]
        case .step(.done(_, let group, let name, _)):
            return [.step(.done(Self.placeholderNode, group, name, next: nil))]
        case .step(.blocked(_, let group, let refusal, let proof)):
            return [.step(.blocked(Self.placeholderNode, group, refusal, proof: proof))]
        case .step(.failed(_, let group, let name, let refusal)):
            return [.step(.failed(Self.placeholderNode, group, name, refusal))]
        case .change(.started(var change, let proofs)):
            let stop: [Event] =
                change.oldSteps.whole?.name == .stop
                ? [.step(.started(Self.placeholderNode, nil, .stop))] : []
            change.oldSteps = OldSteps()
            if change.kind == .transfer { change.groups = .all }
            return [.change(.started(change, proofs: proofs))] + stop
        case .move(.started(let group, var move, let proofs)):
            move.change.oldSteps = OldSteps()
            return [.move(.started(group, move, proofs: proofs))]

        case .command(.reported(let id, _, let group)):
            return [.command(.reported(id, Self.placeholderNode, group))]
        case .command(.inDoubt(let id, _, let group)):
            return [.command(.inDoubt(id, Self.placeholderNode, group))]
        case .command(.doubtResolved(let id, _, let group, let effect)):
            return [.command(.doubtResolved(id, Self.placeholderNode, group, effect: effect))]
        case .command(.failed(let id, _, let group, let failure, let notBefore)):
            return [
                .command(.failed(id, Self.placeholderNode, group, failure, notBefore: notBefore))
            ]
        default: return [self]
        }
    }

    private static let placeholderNode = NodeID(unchecked: "")
}
