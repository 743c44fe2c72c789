package import MusterModel
internal import MusterPlanner
internal import MusterSafety
internal import MusterState

extension SeatTerms {
    /// The terms that the owner of the seat sets. This is the only place where the kind of a change and its
    /// reason reach the planner.
    package init(of seat: Seat, in cluster: ClusterState) {
        let change = cluster.record(of: seat)
        self.init(departure: Departure(change))
        if let own = cluster.changes.look(seat.node, { Departure($0) }) { departureOfNode = own }
        overrides = change.overrides
        wipesDisk = change.wipes
        // What an ended change has left is cleaned up in spite of a pause.
        obeysPause = change.isAutomatic && seat.owner != nil

        bringsNewcomer = change.kind != .promote
        waitsForThirdVoter = change.kind == .join
        if change.kind == .join, change.requests.isEmpty, seat.owner == .change(seat.node) {
            requestForPromotion = .add(
                node: seat.node, role: change.role, groups: change.groups, wipe: nil)
        }

        successorStore = change.joiner.store
        isReplacedInPlace = change.isInPlace
        oldMemberLeavesFirst = change.reason == .silence
        needsSilence = change.reason == .silence && change.requests.isEmpty && !change.isInPlace
        // Rule 4.3: only a person makes a group smaller, and a replacement never does.
        if change.reason == .request || change.reason == .leave {
            stepsThatShrinkGroup = change.kind.isRemoval ? [.remove, .demote] : [.demote]
        }
    }
}
