internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Does a member really have the vote that etcd's list shows?
///
/// Before etcd 3.5.31 and 3.6.12, `etcdctl member update` turns a learner into a voter in the list,
/// but not in Raft. It can never be promoted then. With two real voters beside it, the list promises
/// that one member may stop, and that stop would take the majority.
///
/// Two agents look at each member, each in the files of its own server. The leader's agent does so before it reports
/// a new voter, so that the member never counts. The member's own agent reports the problem for a person.
///
/// Neither a vote nor this state can end, so the files are read until they have answered once. An agent without the files
/// presumes a vote if nothing speaks against it. That is enough to show the cluster as healthy, but not to let a voter go.
final class EtcdVoteCheck: Sendable {
    private enum Vote {
        case proved, presumed, missing
    }

    private let client: EtcdClient
    private let options: EtcdOptions
    private let folder: NodeFolder
    private let background = BackgroundCheck()
    private let answers = Mutex<[UInt64: Vote]>([:])
    /// The peer URLs that members had when they were last seen as learners.
    private let learners = Mutex<[UInt64: [String]]>([:])

    init(_ client: EtcdClient, _ options: EtcdOptions, _ folder: NodeFolder) {
        (self.client, self.options, self.folder) = (client, options, folder)
    }

    func note(_ members: [EtcdMember]) {
        learners.withLock { learners in
            // A voter that still has its address as a learner was promoted.
            learners = learners.filter { id, peers in
                members.contains { $0.id == id && $0.peers != peers }
            }
            for member in members where member.isLearner { learners[member.id] = member.peers }
        }
    }

    /// Those of these listed voters that have no vote, or whose vote cannot be checked at this moment.
    func uncounted(among voters: [UInt64]) async -> [UInt64] {
        var found: [UInt64] = []
        for voter in voters where await vote(of: voter) ?? .missing == .missing {
            found.append(voter)
        }
        return found
    }

    /// Those of these listed voters for which this agent has no proof. The files may have become readable, so it looks again.
    func unproved(among voters: [UInt64]) async -> [UInt64] {
        answers.withLock { $0 = $0.filter { $0.value != .presumed } }
        var found: [UInt64] = []
        for voter in voters where await vote(of: voter) != .proved { found.append(voter) }
        return found
    }

    /// The problem if the node's own member is known to have no vote, or if the agent could prove no majority
    /// before its stop. Begins a check unless the files have answered.
    func problem(ofOwnVoterIn view: EtcdView) -> NodeProblem? {
        let member = view.own.member
        let answer = answers.withLock { $0[member] }
        let lacksProof = answer == .presumed && needsFiles(view)
        if answer == nil || lacksProof {
            background.beginIfDue { [self] in
                if let found = await examine(member) { answers.withLock { $0[member] = found } }
            }
        }
        if lacksProof { return problemOfUnreadableFiles }
        if answer != .missing { return nil }
        let (node, cluster) = (folder.mark.identity.node, folder.mark.cluster)
        return NodeProblem(
            .corrupt, kind: "voteMissing", group: options.group,
            "etcd lists it as a voter, but it has no vote and cannot get one; `etcdctl member update` does that to a learner",
            advice:
                "to let it join again as a new member, run `muster replace \(node) --with \(node) --cluster \(cluster)`"
        )
    }

    /// Founders are known to vote. A stop needs two such voters besides the server that stops.
    private func needsFiles(_ view: EtcdView) -> Bool {
        let voters = view.members.filter { !$0.isLearner }.map(\.id)
        let founders = EtcdFounders.among(voters, of: view.own.cluster)
        return voters.count > 2 && founders.count { $0 != view.own.member } < 2
    }

    private var problemOfUnreadableFiles: NodeProblem {
        NodeProblem(
            .other, kind: "votesUnproved", group: options.group,
            "its agent does not find in etcd's files which members vote, so it will refuse a permit to stop this node",
            advice: "run the agent as etcd's user, with etcd's data directory as its --data")
    }

    /// Nil if that cannot be told now.
    private func vote(of member: UInt64) async -> Vote? {
        if let known = answers.withLock({ $0[member] }) { return known }
        guard let answer = await examine(member) else { return nil }
        answers.withLock { $0[member] = answer }
        return answer
    }

    private func examine(_ member: UInt64) async -> Vote? {
        // A promotion that a server's list shows is among the entries that its next status calls committed.
        guard let list = try? await client.members(options.endpoint),
            let listed = list.members.first(where: { $0.id == member && !$0.isLearner }),
            let status = try? await client.status(options.endpoint), list.source == status.member
        else { return nil }
        if let role = await role(of: member, onDiskOf: status), let isVoter = role.isVoter {
            if isVoter { return .proved }
            return role.lastIndex >= status.index ? .missing : nil
        }
        // Without the files, two signs are left. An update changes the address and the role at once.
        let wasUpdated = learners.withLock { $0[member] }.map { $0 != listed.peers } ?? false
        if wasUpdated, Self.updateSpoilsLearner(status) { return .missing }
        guard member == status.member else { return .presumed }
        // The server sets this metric only when it applies its own addition from the log.
        let metrics = try? await client.text(options.metrics ?? options.endpoint, "/metrics")
        return metrics.map {
            $0.split(separator: "\n").contains("etcd_server_is_learner 1") ? .missing : .presumed
        }
    }

    /// Nil if the agent cannot read the server's files.
    private func role(of member: UInt64, onDiskOf status: EtcdStatus) async -> EtcdRaftRole? {
        await BlockingThread.run { [folder] in
            guard let files = EtcdRaftFiles(of: status.member, in: folder) else { return nil }
            // The caller has another source.
            return try? EtcdRaftRole(
                of: member, snapshots: files.snapshots, log: files.log,
                updateSpoilsLearner: Self.updateSpoilsLearner(status))
        }
    }

    private static func updateSpoilsLearner(_ status: EtcdStatus) -> Bool {
        !EtcdOptions.isRelease(status.version, atLeast: (in35: 31, in36: 12))
    }
}
