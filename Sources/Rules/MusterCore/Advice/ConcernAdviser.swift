internal import MusterAllocator
import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Which requests help with a matter that does not end by itself? `Adviser` checks each of them.
struct ConcernAdviser: AllocatingComponent {
    private let adviser: Adviser

    init(_ adviser: Adviser) { self.adviser = adviser }

    var allocator: Allocator { adviser.allocator }

    /// The requests that continue a stalled change or end it, the best first.
    func advice(onStalled change: Change) -> [Advice] {
        let own = [
            Advice(.retry(node: change.node), to: "try again immediately"),
            Advice(.cancel(node: change.node), to: "give it up"),
        ].filter(adviser.accepts)
        guard own.isEmpty, change.kind == .replace else { return own }
        let inPlace = cluster.replacementInPlace(of: change.node)
        if change.isInPlace, adviser.accepts(inPlace) { return [inPlace] }
        // Its old member has left, and only a node that was removed could take the place.
        let others = nodes.filter { node, known in
            tombstones[known.identity.store] != nil && !cluster.isMember(node)
        }
        let returns = others.lazy.map { node, _ in
            Advice(
                .add(node: node, role: .voter, groups: .all, wipe: nil),
                to: "bring \(node.text) back in its place")
        }
        return returns.first(where: adviser.accepts).map { [$0] } ?? []
    }

    /// The requests that help with a concern, the best first.
    func advice(on concern: Concern) -> [Advice] {
        let refusal = concern.wait?.refusal
        if case .repeated(let series)? = concern.wait?.reason, concern.matter.group == nil,
            let node = series.aim.node
        {
            return [Advice(.retry(node: node), to: "try again immediately")].filter(adviser.accepts)
        }
        let candidates: [Advice] =
            switch concern.matter {
            case .seat(let node, let group):
                waysToFreeLearnerSlot(refusal)
                    + (seats[node, group].map { waysToEndOrOverride(changeOf: $0.owner, refusal) }
                        ?? [])
            case .change(let node) where changes[node] != nil:
                waysToEndOrOverride(changeOf: .change(node), refusal)
            case .change(let node)
            where nodes[node].flatMap(cluster.refusalIfOnlyLeaderReportsLoss) != nil:
                [cluster.replacementInPlace(of: node)]
            case .change(let node) where refusal?.code == .storeRegressed:
                [
                    Advice(
                        .remove(node: node),
                        to: "remove \(node.text), so that it can join with a cleared disk")
                ].map(adviser.overridingPolicy)
            // A member that has lost its disk and cannot be replaced may still be removed.
            case .change(let node) where nodes[node].map(cluster.mustRejoin) == true:
                [Advice(.remove(node: node), to: "remove \(node.text)")]
            case .move(let group): waysToEndOrOverride(changeOf: .move(group), refusal)
            case .replicas(let group): waysToMoveReplica(of: group, concern)
            case .change, .liveness, .hold, .request, .removal, .proposals, .dispute, .placement,
                .drain:
                []
            }
        let accepted = candidates.filter(adviser.accepts)
        // The only voter of a group leaves when it has a successor there.
        guard accepted.isEmpty, case .seat(let node, let group?) = concern.matter,
            groups[group]?.voters == [node]
        else { return accepted }
        return adviser.moreVoters(in: [group])
    }

    /// What frees the place of a learner that stays one.
    private func waysToFreeLearnerSlot(_ refusal: Refusal?) -> [Advice] {
        guard let refusal, refusal.code == .learnerSlot else { return [] }
        return refusal.nodes.filter { cluster.changeOwner(occupying: $0) == nil }.map { node in
            !cluster.isPlaced && groups.keys.contains { cluster.isVoter(node, in: $0) }
                ? Advice(.promote(node: node), to: "make \(node.text) a voter")
                : Advice(.remove(node: node), to: "remove \(node.text)")
        }
    }

    /// What ends a change, or sets aside the policy that it waits for.
    private func waysToEndOrOverride(changeOf owner: Seat.Owner?, _ refusal: Refusal?) -> [Advice] {
        switch owner {
        case .change(let node):
            let cancel = Advice(.cancel(node: node), to: "give the change up")
            guard let change = changes[node], let override = refusal?.override else {
                return [cancel]
            }
            if change.kind.isRemoval || change.kind == .join && override == .protected {
                let removal = Advice(.remove(node: node), to: "remove \(node.text) nevertheless")
                return [cancel, adviser.overriding(override, in: removal)]
            }
            // The advice on missing copies covers a replacement in place.
            guard change.kind == .replace, !change.isInPlace, override == .protected else {
                return [cancel]
            }
            let replacement = Advice(
                .replace(node: node, with: change.joiner.node),
                to: "replace \(node.text) nevertheless")
            return [cancel, adviser.overriding(override, in: replacement)]
        case .move(let group): return groups[group]?.move?.oldNode.map(waysToKeepReplicas) ?? []
        case nil: return []
        }
    }

    /// What helps a group whose replica does not move.
    private func waysToMoveReplica(of group: GroupID, _ concern: Concern) -> [Advice] {
        let leaving = (groups[group]?.voters ?? []).filter { !placement.keeps($0) }
        let keep = leaving.flatMap(waysToKeepReplicas)
        if case .noTarget? = concern.wait?.reason {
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

    /// What lets a node that is up keep its replicas.
    private func waysToKeepReplicas(_ node: NodeID) -> [Advice] {
        guard let known = nodes[node], known.liveness == .up, !known.leaving else { return [] }
        if changes[node]?.kind.isRemoval == true {
            return [Advice(.cancel(node: node), to: "give the removal of \(node.text) up")]
        }
        return known.drained == nil
            ? [] : [Advice(.release(node: node), to: "end the drain of \(node.text)")]
    }
}
