package import MusterModel

// What an audit compares in decisions of versions that know no seats.

extension Decision {
    /// Whether a version without seats has decided it, and these events mean the same.
    ///
    /// - Parameter state: the state before the decision.
    package func isOldForm(of decided: [Event], in state: ClusterState) -> Bool {
        !events.contains(where: \.setsSeats)
            && (state.hasOldSteps || events.contains(where: \.hasOldSteps))
            && decided.flatMap(\.essence) == events.flatMap(\.essence)
    }
}

extension Event {
    /// Whether only a version without seats writes it.
    fileprivate var hasOldSteps: Bool {
        switch self {
        case .change(.started(let change, _)): !change.oldSteps.isEmpty
        case .move(.started(_, let move, _)): !move.change.oldSteps.isEmpty
        case .step(.started(_, nil, _)): true
        default: false
        }
    }

    /// The event without the way in which a version keeps track of steps. What is wanted, commanded,
    /// proved and answered remains. Steps and commands name nobody: earlier versions name the node of
    /// the change.
    fileprivate var essence: [Event] {
        switch self {
        case .old(.seatsDerived): return []
        case .seats(let event):
            guard event.seats.map(\.want) == [.stopped] else { return [] }
            return [.step(.started(Self.anybody, nil, .stop))]
        case .step(.started(_, let group, let name)):
            return [.step(.started(Self.anybody, group, name))]
        case .step(.done(_, let group, let name, _)):
            return [.step(.done(Self.anybody, group, name, next: nil))]
        case .step(.blocked(_, let group, let refusal, let proof)):
            return [.step(.blocked(Self.anybody, group, refusal, proof: proof))]
        case .step(.failed(_, let group, let name, let refusal)):
            return [.step(.failed(Self.anybody, group, name, refusal))]
        case .change(.started(var change, let proofs)):
            let stop: [Event] =
                change.oldSteps.whole?.name == .stop
                ? [.step(.started(Self.anybody, nil, .stop))] : []
            change.oldSteps = OldSteps()
            if change.kind == .transfer { change.groups = .all }
            return [.change(.started(change, proofs: proofs))] + stop
        case .move(.started(let group, var move, let proofs)):
            move.change.oldSteps = OldSteps()
            return [.move(.started(group, move, proofs: proofs))]

        case .command(.reported(let id, _, let group)):
            return [.command(.reported(id, Self.anybody, group))]
        case .command(.inDoubt(let id, _, let group)):
            return [.command(.inDoubt(id, Self.anybody, group))]
        case .command(.doubtResolved(let id, _, let group, let effect)):
            return [.command(.doubtResolved(id, Self.anybody, group, effect: effect))]
        case .command(.failed(let id, _, let group, let failure, let notBefore)):
            return [.command(.failed(id, Self.anybody, group, failure, notBefore: notBefore))]
        default: return [self]
        }
    }

    private static let anybody = NodeID(unchecked: "")
}
