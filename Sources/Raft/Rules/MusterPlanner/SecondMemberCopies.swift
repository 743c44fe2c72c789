internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 1.12 and 4.12: can the protected groups do without a dead second member?
///
/// A second member is a former disk of a node, its *owner*. It serves no data, so its removal is
/// refused only if the disk may have the last copy of a protected group. The journal records such
/// last copies, and an operator's acceptance of their loss, under the owner's name.
struct SecondMemberCopies: PlannerComponent {
    let context: SeatContext
    private let owner: NodeState

    /// Nil unless the seat is about a second member that is on a former disk and that no leader
    /// reaches.
    init?(_ context: SeatContext) {
        let (situation, seat) = (context.situation, context.seat)
        guard let owner = SecondMembers(situation.cluster).owner(of: seat.node, on: seat.store),
            owner.identity.store != seat.store,
            ServerLiveness(situation).refusalIfLeaderReaches(seat.node) == nil
        else { return nil }
        self.context = context
        self.owner = owner
    }

    /// The losses that an operator has accepted for this removal, plus the groups that an operator
    /// has named as acceptable losses for the owner.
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

    /// If the engine has refused the command in order to protect last copies, the events that
    /// record those copies for the owner.
    func events(after failure: CommandFailure, of command: Command) -> [Event] {
        LastCopyGuard(situation, owner).events(after: failure, of: command)
    }
}
