package import MusterAgent
package import MusterModel

extension EtcdExecutor {
    /// Refuses the outage of a working voter if the majority would then rest on votes that are not proved.
    /// `EtcdVoteCheck` explains why etcd's list is no proof. In all other cases, Muster's proof decides alone.
    package func check(_ outage: PlannedOutage) async -> EngineCheck {
        // A server that does not answer takes no part in a majority, and changes no members.
        guard let view = try? await look(isStrict: false) else { return .notOffered }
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
