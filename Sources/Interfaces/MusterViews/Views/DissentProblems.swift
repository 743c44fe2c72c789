internal import MusterModel
internal import MusterState

/// Reports that do not count, and what wrong reports have left (rules 2.10 and 2.11).
struct DissentProblems {
    let state: ClusterState
    let evidence: Evidence
    /// The cluster that commands have to name; nil: none.
    let cluster: ClusterID?

    var all: [Problem] {
        state.nodes.compactMap(overruled) + state.nodes.keys.compactMap(unknownGroups)
            + state.groups.compactMap(unlisted)
    }

    private func overruled(_ node: NodeID, _ known: NodeState) -> Problem? {
        guard let group = known.overruledIn.first else { return nil }
        var problem = Problem(
            cluster: state.id,
            sentence:
                "\(node.text) reports a term or a leader of \(group.text) that a majority contradicts, so "
                + "these reports do not count; check that its server reaches the others, and that its agent "
                + "watches that server; if somebody else uses its credential, revoke it"
                + Messages.likewise(Array(known.overruledIn.dropFirst())))
        problem.handwork = [.checkServer(node)]
        return problem
    }

    /// A group that all its members have left out of their lists, although they run on the same disks.
    private func unlisted(_ group: GroupID, _ known: GroupState) -> Problem? {
        if evidence.groups[group]?.view.map({ state.at - $0.heard.appended <= state.lease }) == true
        {
            return nil
        }
        let members = (known.configuration?.members ?? []).compactMap { member in
            state.nodes[member.node].map { (isOn: member.isOn($0.identity.store), node: $0) }
        }
        guard let first = members.first?.node.identity,
            members.allSatisfy({ isOn, node in
                isOn && node.liveness == .up && !node.groups.isEmpty && node.listed(group) == nil
            })
        else { return nil }
        let options = [
            "--group", group.text, "--node", first.node.text, "--store", "\(first.store)",
            "--start", "\(first.start)",
        ]
        let command = CommandText("publish group-deleted", options: options, of: state.id)
        return Problem(
            cluster: state.id,
            sentence:
                "no member has the group \(group.text) any more; if it does not exist, run this with the log "
                + "and the credential of \(first.node.text): `\(command)`", weight: .notice)
    }

    private func unknownGroups(of node: NodeID) -> Problem? {
        let groups = evidence.unheeded.filter { view in
            view.observer.node == node && state.groups[view.report.group]?.configuration == nil
        }.map(\.report.group)
        guard let group = groups.first, !state.isMember(node) else { return nil }
        let listed = ((state.policy?.listed ?? []) + [node]).flatMap { ["--listed", $0.text] }
        let command = CommandText("configure", options: listed, of: cluster)
        return Problem(
            cluster: state.id,
            sentence:
                "\(node.text) says that it leads the group \(group.text), but it is no member and no member "
                + "follows it, so the group is not recorded"
                + Messages.likewise(Array(groups.dropFirst()))
                + "; if \(node.text) belongs to this cluster, list it: `\(command)`"
                + (state.policy == nil ? ", which also switches automation on" : ""),
            weight: .notice)
    }
}
