internal import MusterFindings
internal import MusterModel
internal import MusterState

/// The sentences for the symptoms of the groups that the engine places itself.
struct ProtectedGroupWords {
    let context: SymptomWords

    func wording(_ condition: CopyCondition) -> Wording {
        switch condition {
        case .engineGroupAtRisk(let group):
            Wording(
                "the \(group.name) has \(group.spare < 0 ? "lost its majority" : "no spare member"): it needs "
                    + "\(group.needed) of its \(group.working.count + group.missing.count) members, and has "
                    + "\(group.working.count) (missing: \(group.missing.spaced))",
                context.symptom.severity == .planned
                    ? ["stop no other node until the work on held nodes is done"]
                    : context.serverChecks)
        case .unmanagedServerIsMissing(let node, let group, let isEmpty):
            Wording(
                "the \(group.name) counts the server \(node), which \(isEmpty ? "has an empty disk" : "takes no part"). "
                    + "Muster neither starts nor removes it, because it is not one of its members",
                (isEmpty ? context.requests : ["start \(node) again"])
                    + [
                        "if it is gone for good, take it out of the cluster with the engine's own tool"
                    ])
        case .removedServerIsNeeded(let node):
            Wording(
                "\(node) was removed and takes no part, but the engine counts its server until a majority has taken it out",
                ["start \(node) again"])
        case .engineGroupTooSmall(let group):
            Wording(
                "the \(group.name) needs each of its \(counted(group.needed, "member")), so it pauses while one of "
                    + "them is away; with three nodes it can spare one")
        case .unplaced(let groups):
            Wording(
                "the engine has not placed all wanted copies of \(subject(groups)) (\(counts(groups)))",
                ["add a server on which the engine may place them, or lower the wanted number"])
        case .tooFewKeepUp(let groups):
            Wording("too few copies of these protected groups keep up: \(groups.named)")
        case .behind(let groups):
            Wording("not all copies of \(subject(groups)) are up to date (\(counts(groups)))")
        case .unproved(let groups):
            Wording(
                "the copies of \(subject(groups)) have a weaker proof: they count unless the agent or its hooks report a lag",
                ["upgrade these, or let `observe` print \"proved\":true"])
        case .lastCopyOnEarlierDisk(let refusal, let hasRunOnNewDisk):
            lastCopy(refusal, hasRunOnNewDisk: hasRunOnNewDisk)
        case .awaitUnstartedServer(let node, let groups, let isUnstable):
            Wording(
                "\(node) has a new disk, and Muster starts its server only with its first replica; until then, "
                    + "these protected groups lack a copy: \(groups.named)", context.requests,
                detail: isUnstable
                    ? "\(node) has lost contact too often, so it can get a replica only after it has stayed up for a while"
                    : nil)
        case .unavailable(let node, let groups):
            Wording("clients cannot use \(subject(groups)) while the server of \(node) is down")
        case .leaveWithNode(let node, let groups):
            Wording("\(node): \(Messages.leaving(groups))" + onlyCopies(on: node, among: groups))
        }
    }

    /// The end of a sentence; empty if all groups have other copies.
    private func onlyCopies(on node: NodeID, among groups: [ProtectedGroups]) -> String {
        let single = groups.filter { $0.copies + $0.behind == [node] }
        return single.isEmpty
            ? ""
            : ". It has the only copy of \(single.named), which Muster gives up only at your request"
    }

    /// The step that keeps the data stands before the request that gives it up.
    private func lastCopy(_ refusal: Refusal, hasRunOnNewDisk: Bool) -> Wording {
        let rescue: [Remedy] =
            hasRunOnNewDisk
            ? [
                "its server has run on the new disk, so first let clients fetch what it has received there"
            ] : []
        return Wording(
            "\(refusal.nodes.spaced) has started with another disk, and its earlier disk has the last copy of \(refusal.text)",
            rescue + [Remedy.mountEarlierDisk] + context.requests)
    }

    private func subject(_ groups: [ProtectedGroups]) -> String {
        groups.map { $0.harm(.shortage) }.subject
    }

    /// The numbers of the group with the fewest working copies.
    private func counts(_ groups: [ProtectedGroups]) -> String {
        let weakest = groups.min { $0.copies.count < $1.copies.count }
        return "\(weakest?.copies.count ?? 0) of \(weakest?.wanted ?? 0) copies work"
    }
}
