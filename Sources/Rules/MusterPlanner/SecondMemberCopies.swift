internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 1.12 and 4.12: can the protected groups do without a dead second member?
///
/// The member is a former disk of its owner. It serves no copy, so only last copies keep it in its
/// group. The journal has those, and the consent to lose them, under the name of the owner.
struct SecondMemberCopies: PlannerComponent {
    let context: SeatContext
    private let owner: NodeState

    /// Nil unless the seat is that of a second member on a former disk, which no leader reaches.
    init?(_ context: SeatContext) {
        let (situation, seat) = (context.situation, context.seat)
        guard let owner = SecondMembers(situation.cluster).owner(of: seat.node, on: seat.store),
            owner.identity.store != seat.store,
            ServerLiveness(situation).refusalIfLeaderReaches(seat.node) == nil
        else { return nil }
        self.context = context
        self.owner = owner
    }

    /// The losses that an operator has accepted for this member, or by name for its owner.
    var acceptedRisks: AcceptedRisks {
        let givenUp = owner.lastCopies?.risks.groups ?? []
        let requested = changes[owner.identity.node]?.risks.groups ?? []
        return options.diskOfOwningChange.risks.joined(
            with: AcceptedRisks(groups: givenUp + requested))
    }

    /// The refusal if the disk may have the last copy of a group.
    var refusalToRemove: Refusal? {
        let copies = ProtectedCopies(situation)
        let harms = copies.harms(ofRemoving: node, on: store) { groups in
            groups.storage != .memory && groups.copies.allSatisfy { $0 == node }
        }
        return copies.refusalIfLastCopiesAreMissing(
            on: owner.identity.node, accepting: acceptedRisks)
            ?? Refusal.of(harms, without: node, accepting: acceptedRisks)
    }

    /// The events that record the last copies because of which the engine has refused the command.
    func events(after failure: CommandFailure, of command: Command) -> [Event] {
        LastCopyGuard(situation, owner).events(after: failure, of: command)
    }
}
