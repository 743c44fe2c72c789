internal import MusterAllocator
import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Which requests would help with work that is stuck until an operator acts? `Adviser` checks each
/// suggestion with a dry run.
struct StuckWorkAdviser: ComponentWithAllocator {
    private let adviser: Adviser

    init(_ adviser: Adviser) { self.adviser = adviser }

    var allocator: Allocator { adviser.allocator }
    private var disks: FailedDisks { FailedDisks(adviser) }

    /// The requests that continue a stalled change or end it, the best first.
    func advice(onStalled change: Change) -> [Advice] {
        let retryOrCancel = [
            Advice(.retry(node: change.node), to: "try again immediately"),
            Advice(.cancel(node: change.node), to: "give it up"),
        ].filter(adviser.wouldBeAccepted)
        guard retryOrCancel.isEmpty, change.kind == .replace else { return retryOrCancel }
        let inPlace = cluster.adviceToReplaceDisk(of: change.node)
        if change.isInPlace, adviser.wouldBeAccepted(inPlace) { return [inPlace] }
        // The replacement can be neither retried nor cancelled. Suggest bringing back a removed
        // node as the successor.
        let others = nodes.filter { node, nodeState in
            tombstones[nodeState.identity.store] != nil && !cluster.isMember(node)
        }
        let rejoinRequests = others.lazy.map { node, _ in
            Advice(
                .add(node: node, role: .voter, groups: .all, wipe: nil),
                to: "bring \(node.text) back in its place")
        }
        return rejoinRequests.first(where: adviser.wouldBeAccepted).map { [$0] } ?? []
    }

    /// The requests that would unblock the work item, best first.
    func advice(on stuckItem: StuckWork) -> [Advice] {
        let refusal = stuckItem.wait?.refusal
        if case .repeated(let series)? = stuckItem.wait?.reason, stuckItem.workItem.group == nil,
            let node = series.aim.node
        {
            return [Advice(.retry(node: node), to: "try again immediately")].filter(
                adviser.wouldBeAccepted)
        }
        let candidates: [Advice] =
            switch stuckItem.workItem {
            case .seat(let node, let group):
                adviceToFreeLearnerSlot(refusal)
                    + (seats[node, group].map {
                        adviceToCancelOrOverride(changeOf: $0.owner, refusal)
                    }
                        ?? [])
            case .change(let node) where changes[node] != nil:
                adviceToCancelOrOverride(changeOf: .change(node), refusal)
            case .change(let node)
            where nodes[node].flatMap(cluster.refusalIfOnlyLeaderReportsLoss) != nil:
                [disks.adviceToClearDisk(of: node)]
            case .change(let node) where refusal?.code == .storeRegressed:
                [
                    Advice(
                        .remove(node: node),
                        to: "remove \(node.text), so that it can join with a cleared disk")
                ].map(adviser.addingOverrideIfNeeded)
            case .change(let node)
            where refusal?.code.isAboutProtectedGroups == true && disks.hasFailedDisk(node):
                [disks.adviceToClearDiskDespiteCopies(of: node)]
            // A member that has lost its disk and cannot be replaced may still be removed.
            case .change(let node) where cluster.disk(of: node)?.needsRejoin == true:
                [Advice(.remove(node: node), to: "remove \(node.text)")].map(
                    adviser.addingOverrideIfNeeded)
            case .move(let group): adviceToCancelOrOverride(changeOf: .move(group), refusal)
            case .replicas(let group): adviceToMoveReplica(of: group, stuckItem)
            case .change, .liveness, .hold, .request, .removal, .proposals, .dispute, .placement,
                .drain:
                []
            }
        let accepted = candidates.filter(adviser.wouldBeAccepted)
        // The only voter of a group cannot leave, so suggest adding another voter first.
        guard accepted.isEmpty, case .seat(let node, let group?) = stuckItem.workItem,
            groups[group]?.voters == [node]
        else { return accepted }
        return adviser.adviceToAddVoter(in: [group])
    }

    /// Suggests promoting or removing the permanent learners that occupy the learner slots.
    private func adviceToFreeLearnerSlot(_ refusal: Refusal?) -> [Advice] {
        guard let refusal, refusal.code == .learnerSlot else { return [] }
        return refusal.nodes.filter { cluster.nodeWithChange(blocking: $0) == nil }.map { node in
            strategy.refusalToChangeRole(of: node) == nil
                && groups.keys.contains { cluster.isVoter(node, in: $0) }
                ? Advice(.promote(node: node), to: "make \(node.text) a voter")
                : Advice(.remove(node: node), to: "remove \(node.text)")
        }
    }

    /// Suggests cancelling a blocked change, or overriding the policy that blocks it.
    private func adviceToCancelOrOverride(changeOf owner: Seat.Owner?, _ refusal: Refusal?)
        -> [Advice]
    {
        switch owner {
        case .change(let node):
            let cancel = Advice(.cancel(node: node), to: "give the change up")
            guard let change = changes[node], let override = refusal?.override else {
                return [cancel]
            }
            if change.kind.isRemoval || change.kind == .join && override == .protected {
                let removal = Advice(.remove(node: node), to: "remove \(node.text) nevertheless")
                return [cancel, adviser.addingOverride(override, in: removal)]
            }
            // With an earlier disk, the advice comes from `adviceToGiveUpLastCopies` instead.
            guard change.kind == .replace, override == .protected,
                !change.isInPlace || cluster.refusalIfLastCopiesAreMissing(on: node) == nil
            else { return [cancel] }
            let replacement = Advice(
                .replace(node: node, with: change.joiningNode.node),
                to: "replace \(node.text) nevertheless")
            return [cancel, adviser.addingOverride(override, in: replacement)]
        case .move(let group):
            guard let node = groups[group]?.move?.oldNode else { return [] }
            let needsLoss =
                refusal?.code.isAboutProtectedGroups == true && disks.hasFailedDisk(node)
            // A failed disk cannot keep its replicas.
            return needsLoss
                ? [disks.adviceToClearDiskDespiteCopies(of: node)] : adviceToKeepReplicas(node)
        case nil: return []
        }
    }

    /// Advice for a group whose replica should move but cannot.
    private func adviceToMoveReplica(of group: GroupID, _ stuckItem: StuckWork) -> [Advice] {
        let leaving = (groups[group]?.voters ?? []).filter { !placement.mayKeepReplicas($0) }
        let keep = leaving.flatMap(adviceToKeepReplicas)
        if case .noTarget? = stuckItem.wait?.reason {
            let force = leaving.filter { changes[$0]?.overrides.contains(.belowFloor) == false }.map
            {
                Advice(
                    .remove(node: $0), overrides: [.belowFloor],
                    to: "remove \($0.text) nevertheless")
            }
            return keep + force
        }
        return [Advice(.place, to: "start the moves now")] + keep
    }

    /// Suggests cancelling the removal or the drain of a running node, so that its replicas need
    /// not move.
    private func adviceToKeepReplicas(_ node: NodeID) -> [Advice] {
        guard let nodeState = nodes[node], nodeState.agent.isHeard, !nodeState.leaving else {
            return []
        }
        if changes[node]?.kind.isRemoval == true {
            return [Advice(.cancel(node: node), to: "give the removal of \(node.text) up")]
        }
        return nodeState.drained == nil
            ? [] : [Advice(.release(node: node), to: "end the drain of \(node.text)")]
    }
}
