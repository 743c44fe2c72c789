internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Does this member really have the vote that etcd's list shows?
///
/// Before etcd 3.5.31 and 3.6.12, `etcdctl member update` turns a learner into a voter in the list,
/// but not in Raft. It can never be promoted then. With two real voters beside it, the list promises
/// that one member may stop, and that stop would take the majority.
///
/// Neither a vote nor this state can end, so the files of a member are read until they have answered once.
final class EtcdVoteCheck: Sendable {
    private let client: EtcdClient
    private let options: EtcdOptions
    private let folder: NodeFolder
    private let background = BackgroundCheck()
    private let answer = Mutex<Answer?>(nil)

    private struct Answer {
        let member: UInt64
        let hasVote: Bool
    }

    init(_ client: EtcdClient, _ options: EtcdOptions, _ folder: NodeFolder) {
        (self.client, self.options, self.folder) = (client, options, folder)
    }

    /// The problem if the member is known to have no vote. Begins a check if nothing is known yet.
    func problem(ofListedVoter member: UInt64) -> NodeProblem? {
        guard let known = answer.withLock({ $0 }), known.member == member else {
            background.beginIfDue { [self] in
                guard let hasVote = await hasVote(member) else { return }
                answer.withLock { $0 = Answer(member: member, hasVote: hasVote) }
            }
            return nil
        }
        if known.hasVote { return nil }
        let (node, cluster) = (folder.mark.identity.node, folder.mark.cluster)
        return NodeProblem(
            .corrupt, group: options.group,
            "etcd lists it as a voter, but it has no vote and cannot get one; `etcdctl member update` does that to a learner",
            advice:
                "to let it join again as a new member, run `muster replace \(node) --with \(node) --cluster \(cluster)`"
        )
    }

    /// Nil if that cannot be told now.
    private func hasVote(_ member: UInt64) async -> Bool? {
        // Only a server that takes itself for a voter answers with the list. A promotion is therefore among
        // the entries that its next status calls committed.
        guard let list = try? await client.members(options.endpoint), list.source == member,
            list.members.contains(where: { $0.id == member && !$0.isLearner }),
            let status = try? await client.status(options.endpoint)
        else { return nil }
        if let role = await roleOnDisk(status), let isVoter = role.isVoter {
            return isVoter || role.lastIndex >= status.index ? isVoter : nil
        }
        // The second best source: the server sets this metric only when it applies its own addition from the log.
        let metrics = try? await client.text(options.metrics ?? options.endpoint, "/metrics")
        return metrics.map { !$0.split(separator: "\n").contains("etcd_server_is_learner 1") }
    }

    /// Nil if the agent cannot read the server's files.
    private func roleOnDisk(_ status: EtcdStatus) async -> EtcdRaftRole? {
        await BlockingThread.run { [folder] in
            guard let disk = try? EtcdDisk(in: folder.path, of: folder.mark),
                let place = disk.place,
                disk.owner?.member == status.member
            else { return nil }
            // The caller has another source.
            return try? EtcdRaftRole(
                of: status.member, snapshots: "\(folder.path)/\(place.member)/snap",
                log: "\(folder.path)/\(place.logFolder)",
                updateSpoilsLearner: !EtcdOptions.isRelease(
                    status.version, atLeast: (in35: 31, in36: 12)))
        }
    }
}
