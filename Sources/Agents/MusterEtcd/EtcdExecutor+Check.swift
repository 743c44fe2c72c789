package import MusterAgent
package import MusterModel

extension EtcdExecutor {
    /// Refuses a restart after which the server could not connect again, and an outage that leaves no proved
    /// majority. In all other cases, Muster's proof decides alone.
    package func check(_ outage: PlannedOutage) async -> EngineCheck {
        // A server that does not answer takes no part in a majority, and changes no members.
        guard let view = try? await look(isStrict: false) else { return .notOffered }
        if outage.isRestart,
            let reason = await peerCertificates.reasonAgainstRestart(
                in: view, connected: connectedMembers(in: view))
        {
            return .refused(reason)
        }
        return await checkVotes(without: outage, in: view)
    }

    /// The members to which the server has a connection; all others if its metrics do not tell.
    private func connectedMembers(in view: EtcdView) async -> [EtcdMember] {
        let metrics = try? await client.text(options.metrics ?? options.endpoint, "/metrics")
        guard let connections = metrics.flatMap({ EtcdConnections(metrics: $0) }) else {
            return view.others
        }
        return view.others.filter(connections.includes)
    }

    /// Refuses the outage of a working voter if the majority would then rest on votes that are not proved.
    /// `EtcdVoteCheck` explains why etcd's list is no proof.
    private func checkVotes(without outage: PlannedOutage, in view: EtcdView) async -> EngineCheck {
        let voters = view.members.filter { !$0.isLearner }
        let isOwn = outage.node == folder.mark.identity.node
        guard
            let leaving = voters.first(where: {
                isOwn ? $0.id == view.own.member : view.node(of: $0) == outage.node
            })
        else { return .notOffered }

        let proved =
            EtcdFounders.among(voters.map(\.id), of: view.own.cluster) + [
                view.own.leader, leaving.id,
            ]
        let presumed = await vote.unproved(among: voters.map(\.id).filter { !proved.contains($0) })
        if presumed.isEmpty { return .notOffered }

        let answering = await statuses(of: voters).filter { $0.value.leader == view.own.leader }
            .keys
        if !isOwn, !answering.contains(leaving.id) { return .notOffered }
        // In the worst case, the presumed voters that work have no vote, and those that are down have one.
        let doubtful = voters.filter { presumed.contains($0.id) && answering.contains($0.id) }
        let working = answering.count { $0 != leaving.id } - doubtful.count
        let size = voters.count - doubtful.count - (outage.isRestart ? 0 : 1)
        if working >= Proof.quorum(of: size) { return .notOffered }

        let names = voters.filter { presumed.contains($0.id) }.map { view.node(of: $0).text }
            .sorted()
        return .refused(
            "the majority would depend on \(names.joined(separator: " ")), whose vote the agent of \(folder.mark.identity.node) "
                + "does not find in etcd's files; it must be able to read them inside its --data, \(folder.path)"
        )
    }
}
