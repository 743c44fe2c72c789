internal import MusterCommandLine
package import MusterCore
internal import MusterFindings
internal import MusterList
package import MusterModel
internal import MusterState

extension Messages {
    /// Returns a refusal, with an explanation of its numbers or what to do, if it needs one.
    package static func explained(
        _ refusal: Refusal, _ state: ClusterState, _ evidence: Evidence? = nil
    ) -> String {
        sentence(refusal) + (background(refusal, state, evidence).map { "; " + $0 } ?? "")
    }

    /// What caused the refusal, if it is not obvious; nil otherwise.
    package static func background(
        _ refusal: Refusal, _ state: ClusterState, _ evidence: Evidence? = nil
    ) -> String? {
        targetSize(refusal, state) ?? fullDisk(refusal, state, evidence)
            ?? holds(behind: refusal, state) ?? releasesByID(refusal, state)
    }

    /// The claims that a refused request may have meant, each with the command that ends it.
    private static func releasesByID(_ refusal: Refusal, _ state: ClusterState) -> String? {
        guard [.wrongPermit, .nameTaken, .unclearClaim].contains(refusal.code) else { return nil }
        return releasesByID(of: claims(on: refusal.nodes.first, state), state)
    }

    /// What still stands after a `release` of the node, or after a `resume` for nil. Nil if nothing does.
    static func remainingClaims(on node: NodeID?, _ state: ClusterState) -> String? {
        releasesByID(of: claims(on: node, state), state).map { releases in
            (node.map { "\($0.text) is not released yet" } ?? "automation is still paused")
                + ", because of other work; " + releases
        }
    }

    /// With the drains of a list.
    private static func claims(on node: NodeID?, _ state: ClusterState) -> [LiveClaim] {
        guard let node, let drains = state.nodes[node]?.listing.node?.drains.all else {
            return state.claims(on: node)
        }
        return state.claims(on: node) + drains.map { LiveClaim.hold(node, $0) }
    }

    private static func releasesByID(of claims: [LiveClaim], _ state: ClusterState) -> String? {
        let lines = claims.prefix(8).map { live in
            "`\(CommandText(ending: live, of: state.id))` ends the claim of \(live.claim.label)"
        }
        return lines.isEmpty ? nil : "once that work is over, " + lines.joined(separator: ", and ")
    }

    /// What to do with a member that has another disk with data. Only a request clears such a disk, and
    /// none does while its server leads a separate group.
    private static func fullDisk(_ refusal: Refusal, _ state: ClusterState, _ evidence: Evidence?)
        -> String?
    {
        guard refusal.code == .storeChanged, let node = refusal.nodes.first,
            let known = state.nodes[node], !known.content.wasEmptyAtStart
        else { return nil }
        let disk = DiskClearance(of: node, in: state, evidence)
        guard disk.allowsEmptying else { return disk.sentence(of: node) }
        if !known.strays.isEmpty {
            return (evidence == nil ? "if `muster status` says so too, " : "")
                + disk.sentence(
                    of: node, then: "; Muster then replaces the old disk by the empty one")
        }
        let request = CommandText(.replace(node: node, with: node), of: state.id)
        return "start it with the disk of its member if that still exists"
            + (evidence == nil && !known.missesLastCopies
                ? ", or let `\(request)` clear this disk" : "")
    }

    /// What happens to the data that a removed node still has, if the request adds it again.
    package static func oldData(_ action: Request.Action, _ state: ClusterState) -> String? {
        if state.hasMemberList, state.policy?.sync == .copy, case .add(let node, _, _, _) = action,
            let known = state.nodes[node], !known.content.wasEmptyAtStart, !known.listing.isSynced
        {
            return "\(node.text) has data of its own; a copy from a member overwrites it"
        }
        guard case .add(let node, _, _, _) = action, let known = state.nodes[node],
            !known.content.wasEmptyAtStart,
            let removal = state.tombstones[known.identity.store]
        else { return nil }
        let end =
            removal.reason == .external
            ? "you delete it" : "the node votes again or the space is needed"
        return
            "\(node.text) has data from before its removal, and joins with the data of the others. Its agent "
            + "moves the old data aside until \(end), or has the hook prepareNode clear it"
    }

    /// What to know before a request removes a node: the warnings of its agent, and what the
    /// removal would cause. Nil if there is nothing, or if no node would leave.
    package static func beforeRemoval(_ action: Request.Action, _ state: ClusterState) -> String? {
        var leaving: NodeID?
        if case .remove(let node) = action { leaving = node }
        if case .replace(let node, let other) = action, other != node { leaving = node }
        // The answer to a request for a permit names the groups that it affects.
        if case .hold(let node, _) = action.unnamed, case let own = state.protectedGroups(on: node),
            !own.isEmpty
        {
            return "\(node.text): these protected groups have a copy there: \(own.named)"
        }
        guard let leaving, let known = state.nodes[leaving] else { return nil }
        var said = known.problems.filter { $0.followsRemoval || $0.code == .other }.map(\.sentence)
        if case let copies = state.userGroupsLosingCopy(ifRemoving: leaving), !copies.isEmpty {
            said.append(Self.leaving(copies))
        }
        return said.isEmpty ? nil : "\(leaving.text): " + said.joined(separator: "; ")
    }

    /// What the removal of a node means for the protected groups with a copy there.
    static func leaving(_ copies: [ProtectedGroups]) -> String {
        "these protected groups lose a copy when it is removed: \(copies.named); Muster does not move them"
    }

    /// Explains why a group must keep more voters than the policy requires: it must keep a majority
    /// of its target size. Nil if the policy alone determines the minimum.
    private static func targetSize(_ refusal: Refusal, _ state: ClusterState) -> String? {
        guard refusal.code == .floor, !state.isPlaced, let group = refusal.group,
            let target = state.groups[group]?.desired, let wanted = state.policy?.votersMin,
            state.minimumVoters(of: group) > Int(wanted)
        else { return nil }
        return
            "\(group.text) has a target size of \(target) voters, so \(state.minimumVoters(of: group)) "
            + "must remain"
    }

    /// Suggests a known node with a similar name; nil if there is none.
    package static func nearNode(_ refusal: Refusal, _ state: ClusterState) -> String? {
        guard let name = refusal.nodes.first else { return nil }
        return state.nodes.keys.first { Spelling.areSimilar($0.text, name.text) }
            .map { "did you mean \($0.text)?" }
    }

    /// Returns what to do outside of Muster before the request is sent again; nil if nothing helps.
    ///
    /// - Parameter advice: the requests that help.
    package static func firstStep(
        _ action: Request.Action, _ refusal: Refusal?, _ advice: [Advice], inList: Bool = false
    ) -> String? {
        switch (action, refusal?.code) {
        case (.add, .unknownNode) where inList, (.add, .nodeDown) where inList,
            (.replace, .nodeDown) where inList:
            "first start \(refusal?.nodes.first?.text ?? "the node"), or publish that it is up"
        case (.add, .unknownNode):
            "first start the agent of the node, or publish that the node is up"
        case (.add, .nodeDown), (.replace, .nodeDown):
            "first start \(refusal?.nodes.first?.text ?? "the node") and its agent; if the agent runs, `muster status` says what it waits for"
        case (.replace, .noReplacement): "first start another node, then send the request again"
        case (.demote, .floor): "first make another node a voter"
        case (.remove, .floor) where !advice.contains(where: \.isReplacement):
            "first start and add another node, which can replace this one"
        default: nil
        }
    }

    /// What to do while no server of the cluster runs.
    package static func firstServer(of state: ClusterState) -> String {
        let option = CommandText("configure", options: ["--membership", "events"], of: state.id)
        let withoutRaft =
            "if the service does not use Raft, `\(option)` lets its lifecycle events decide the members"
        guard state.hasNoServer else { return "no node reports a Raft group; \(withoutRaft)" }
        return
            "no server runs yet: start the first server on one node so that it forms a new cluster "
            + "(etcd: `--initial-cluster-state new`); when its agent reports that it leads, add the "
            + "other nodes with `\(CommandText("add", "NODE", of: state.id))`"
            + (state.hasNoRaftGroup ? "; \(withoutRaft)" : "")
    }
}

extension Advice {
    var isReplacement: Bool { if case .replace = action { true } else { false } }
}
