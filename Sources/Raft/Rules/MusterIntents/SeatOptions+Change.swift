package import MusterModel
internal import MusterPlanner
internal import MusterSafety
internal import MusterState

extension SeatOptions {
    /// Derives a seat's options from the change that owns the seat. The planner learns about the
    /// kind and the reason of a change only through these options.
    package init(of seat: Seat, in cluster: ClusterState) {
        let change = cluster.owningChange(of: seat)
        self.init(departingDisk: DepartingDisk(change))
        if let disk = cluster.changes.look(seat.node, { DepartingDisk($0) }) {
            diskOfNodeChange = disk
        }
        overrides = change.overrides
        wipesDisk = change.wipes
        // The cleanup after an ended change continues even while automation is paused.
        waitsWhileAutomationIsPaused = change.isAutomatic && seat.owner != nil
        mayAbandonStop = seat.owner == nil
        removesWholeNode = seat.owner == .change(seat.node)
        // Keep the agent's message about a failed move. Operators see it later, as the reason why
        // placement avoids the node.
        if case .move? = seat.owner { recordsAgentMessage = true }

        addsNewMember = change.kind != .promote
        waitsForThirdVoter = change.kind == .join
        if change.kind == .join, change.requests.isEmpty, seat.owner == .change(seat.node) {
            promotionRequestToPropose = .add(
                node: seat.node, role: change.role, groups: change.groups, wipe: nil)
        }

        successorDisk = change.joiningNode.store
        isReplacedInPlace = change.isInPlace
        oldMemberLeavesFirst = change.reason == .silence
        removesOnlyWhileSilent =
            change.reason == .silence && change.requests.isEmpty && !change.isInPlace
        // Rule 4.3: a group's target size shrinks only after a request or an announced leave, and
        // never through a replacement.
        if change.reason == .request || change.reason == .leave {
            stepsThatShrinkGroup = change.kind.isRemoval ? [.remove, .demote] : [.demote]
        }
    }
}
