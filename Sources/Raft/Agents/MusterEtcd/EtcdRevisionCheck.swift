internal import MusterModel
internal import Synchronization

/// Does this member lack writes that another member has, although it has applied the same entries?
///
/// A member can skip entries after a crash, and Raft does not notice. It then counts as caught up, a newcomer may
/// copy its data, and a replacement would remove a good copy. The revision shows it: every member has the same
/// revision after the same entry.
///
/// For example, e1 has committed entry 1158 and has the revision 1027. This member has applied entry 1159, and has
/// the revision 1008 afterwards. It lacks at least 19 writes.
///
/// Writes go on during a comparison, so it can miss a difference, but it never finds one that does not exist.
/// A finding therefore stays until all other members were compared without a write in between.
final class EtcdRevisionCheck: Sendable {
    private let client: EtcdClient
    private let endpoint: String
    private let background = BackgroundCheck()
    /// The member that was found to lack writes, and the name of one that has them.
    private let finding = Mutex<(member: UInt64, other: String)?>(nil)

    private enum Comparison {
        case lacksWrites(other: String)
        case equal
        case unknown
    }

    init(_ client: EtcdClient, endpoint: String) {
        self.client = client
        self.endpoint = endpoint
    }

    /// The problem that earlier comparisons have found for this member; nil if there is none.
    func problem(of member: EtcdMember, node: NodeID, in group: GroupID, cluster: ClusterID)
        -> NodeProblem?
    {
        guard let finding = finding.withLock({ $0 }), finding.member == member.id else {
            return nil
        }
        let advice =
            member.isLearner
            ? "run `muster cancel \(node) --cluster \(cluster)`; after --force-new-cluster every new member would lack them, "
                + "so restore the cluster from an `etcdctl snapshot save` of \(finding.other) before you add one"
            : "`muster replace \(node) --with \(node) --cluster \(cluster)` gives it the data of the leader, "
                + "so first transfer the leadership to a member without this problem"
        return NodeProblem(
            .corrupt, kind: "writesMissing", about: ["\(finding.other)"], group: group,
            "its etcd lacks writes that \(finding.other) has: it has a lower revision after the same entries",
            advice: advice)
    }

    /// Begins the next comparison if it is due. It runs beside the observations, because a frozen member
    /// would delay them.
    ///
    /// - Parameter others: the other members, each with the URLs at which it may answer.
    func compareIfDue(_ own: UInt64, with others: [(member: EtcdMember, urls: [String])]) {
        background.beginIfDue { [self] in
            await withTaskGroup { group in
                for other in others {
                    group.addTask { await self.compare(with: other.member, at: other.urls) }
                }
                var areAllEqual = true
                for await comparison in group {
                    if case .equal = comparison { continue }
                    areAllEqual = false
                    guard case .lacksWrites(let other) = comparison else { continue }
                    finding.withLock { if $0?.member != own { $0 = (own, other) } }
                }
                if areAllEqual { finding.withLock { $0 = nil } }
            }
        }
    }

    /// Why this leader must not give the learner a vote; nil if the learner has all its writes.
    ///
    /// The learner's own agent compares only every few seconds, and a promotion can come before that.
    ///
    /// - Parameter key: a key that exists. It is written again with its value, and has to get the same revision on
    ///   both members. Unlike the revision of a whole member, that of a key is not changed by the writes of clients.
    func reasonAgainstPromotion(of learner: EtcdMember, at urls: [String], key: String) async
        -> String?
    {
        // A cluster without space accepts no writes, and the revisions of the members then suffice.
        let written = try? await client.touch(endpoint, key: key)
        let unknown =
            "the data of the learner \(learner.hex) could not be compared with the leader's"
        // The command fails without effect then, and is repeated.
        guard let leader = try? await client.status(endpoint) else { return unknown }
        for url in urls {
            guard let status = await status(of: learner, at: url, afterApplying: leader.index)
            else {
                continue
            }
            // A learner may refuse the login. Only the revisions of the members are compared then.
            let copied = try? await client.revision(url, of: key)
            let isKeyBehind = if let written, let copied { copied < written } else { false }
            if status.revision >= leader.revision, !isKeyBehind { return nil }
            return
                "the learner \(learner.hex) lacks writes: it has a lower revision than the leader after the same entries"
        }
        return unknown
    }

    /// A status whose revision includes that entry; nil if the member does not get that far within a second.
    private func status(of member: EtcdMember, at url: String, afterApplying index: UInt64) async
        -> EtcdStatus?
    {
        let end = ContinuousClock.now + .seconds(1)
        // A member that does not answer cannot be compared.
        while let status = try? await client.status(url), status.member == member.id {
            if status.applied >= index { return try? await client.status(url) }
            if .now > end { break }
            // After a cancellation, the loop ends with its time limit.
            try? await Task.sleep(for: .milliseconds(20))
        }
        return nil
    }

    /// etcd reads the revision of a status before its indexes. So the other member's revision is at most that of its
    /// committed entry, and the second status of this member has at least the revision of what the first has applied.
    private func compare(with member: EtcdMember, at urls: [String]) async -> Comparison {
        for url in urls {
            // A member that does not answer cannot be compared.
            guard let other = try? await client.status(url), other.member == member.id,
                let first = try? await client.status(endpoint),
                let second = try? await client.status(endpoint)
            else { continue }
            // During a restore, servers with different data have the same ids, but not the same leader.
            guard other.leader != 0, other.cluster == second.cluster, other.leader == second.leader,
                other.term == second.term, first.term == second.term, first.applied >= other.index
            else { return .unknown }
            if second.revision < other.revision { return .lacksWrites(other: member.name) }
            return second.index == other.applied ? .equal : .unknown
        }
        return .unknown
    }
}
