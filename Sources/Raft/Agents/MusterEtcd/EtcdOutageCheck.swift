internal import MusterAgent
internal import MusterModel

/// May this etcd server go away now?
///
/// etcd has no check of its own. The agent refuses for two reasons that Muster's proof cannot see:
///
/// - A peer certificate has expired or is not trusted, so the server could not connect again after a restart.
/// - The remaining majority would rest on votes that are not proved. `EtcdVoteCheck` explains why etcd's list is no proof.
///
/// In all other cases, Muster's proof decides alone.
struct EtcdOutageCheck {
    let outage: PlannedOutage
    /// What the agent's own server shows now.
    let view: EtcdView
    let etcd: EtcdExecutor

    func result() async -> EngineCheck {
        if outage.isRestart,
            let reason = await etcd.peerCertificates.reasonAgainstRestart(
                in: view, connected: connectedMembers())
        {
            return .refused(reason)
        }
        return await refusalIfMajorityIsUnproved().map(EngineCheck.refused) ?? .notOffered
    }

    private var voters: [EtcdMember] { view.members.filter { !$0.isLearner } }
    private var isAboutOwnServer: Bool { outage.node == etcd.folder.mark.identity.node }

    /// Nil if the server that goes away is no voter.
    private var leavingVoter: EtcdMember? {
        voters.first {
            isAboutOwnServer ? $0.id == view.own.member : view.node(of: $0) == outage.node
        }
    }

    /// The members to which the server has a connection; all others if its metrics do not tell.
    private func connectedMembers() async -> [EtcdMember] {
        let metrics = try? await etcd.metrics()
        guard let connections = metrics.flatMap({ EtcdConnections(metrics: $0) }) else {
            return view.others
        }
        return view.others.filter(connections.includes)
    }

    private func refusalIfMajorityIsUnproved() async -> String? {
        guard let leaving = leavingVoter else { return nil }
        let founders = EtcdFounders.among(voters.map(\.id), of: view.own.cluster)
        let proved = founders + [view.own.leader, leaving.id]
        let presumed = await etcd.vote.unproved(
            among: voters.map(\.id).filter { !proved.contains($0) })
        if presumed.isEmpty { return nil }

        let statuses = await etcd.statuses(of: voters)
        let following = statuses.filter { $0.value.leader == view.own.leader }.keys
        // The removal of a voter that is down takes nothing from the majority.
        if !isAboutOwnServer, !following.contains(leaving.id) { return nil }
        // In the worst case, the presumed voters that work have no vote, and those that are down have one.
        let doubtful = presumed.count(where: following.contains)
        let working = following.count { $0 != leaving.id } - doubtful
        let size = voters.count - doubtful - (outage.isRestart ? 0 : 1)
        if working >= Proof.quorum(of: size) { return nil }

        let names = voters.filter { presumed.contains($0.id) }.map { view.node(of: $0).text }
        return
            "the majority would depend on \(names.sorted().joined(separator: " ")), whose vote the agent of "
            + "\(etcd.folder.mark.identity.node) does not find in etcd's files; it must be able to read them inside its "
            + "--data, \(etcd.folder.path)"
    }
}
