internal import MusterModel
internal import Synchronization

/// Has somebody removed this stopped member and added its address again, but kept its data?
///
/// `etcdctl member add` creates a new member. A server on the old data still has the old id, and ends
/// at each start with "the member has been permanently removed from the cluster".
final class EtcdReadditionCheck: Sendable {
    private let background = BackgroundCheck()
    private let finding = Mutex<(removed: UInt64, added: EtcdMember)?>(nil)

    /// The problem that earlier checks have found for the data of this member; nil if there is none.
    func problem(withDataOf owner: UInt64, in folder: String, group: GroupID) -> NodeProblem? {
        guard let finding = finding.withLock({ $0 }), finding.removed == owner else {
            return nil
        }
        return NodeProblem(
            .other, kind: "addedAgainWithOldData", about: ["\(finding.added.nameByID)"],
            group: group,
            "etcd cannot start: it was removed and added again as \(finding.added.nameByID), but still has "
                + "the data of the removed member \(String(owner, radix: 16))",
            advice:
                "stop etcd, move \(folder) out of the data directory, and start etcd with the settings that "
                + "`etcdctl member add` has printed; it then copies the data of the others")
    }

    /// Begins the next check if it is due. It runs beside the observations, because members without a
    /// majority would delay them.
    ///
    /// - Parameter members: reads the list that a majority confirms; nil if that is impossible.
    func checkIfDue(
        dataOf owner: UInt64, peer: String, members: @escaping @Sendable () async -> [EtcdMember]?
    ) {
        background.beginIfDue { [self] in
            let list = await members() ?? []
            let isRemoved = !list.contains { $0.id == owner }
            let added = list.first { isRemoved && $0.name.isEmpty && $0.peers.contains(peer) }
            finding.withLock { $0 = added.map { (owner, $0) } }
        }
    }
}
