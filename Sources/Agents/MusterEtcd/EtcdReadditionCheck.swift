internal import MusterModel
internal import Synchronization

/// Has somebody removed this stopped member and added its address again, but kept its data?
///
/// `etcdctl member add` creates a new member. A server on the old data still has the old id, and ends
/// at each start with "the member has been permanently removed from the cluster".
final class EtcdReadditionCheck: Sendable {
    private static let interval = Duration.seconds(5)

    private let state = Mutex(State())

    private struct State {
        var finding: (removed: UInt64, added: EtcdMember)?
        var isRunning = false
        var next = ContinuousClock.now
    }

    /// The problem that earlier checks have found for the data of this member; nil if there is none.
    func problem(withDataOf owner: UInt64, in folder: String, group: GroupID) -> NodeProblem? {
        guard let finding = state.withLock({ $0.finding }), finding.removed == owner else {
            return nil
        }
        return NodeProblem(
            .other, group: group,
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
        let isDue = state.withLock { state in
            if state.isRunning || .now < state.next { return false }
            (state.isRunning, state.next) = (true, .now + Self.interval)
            return true
        }
        guard isDue else { return }
        Task {
            let list = await members() ?? []
            let isRemoved = !list.contains { $0.id == owner }
            let added = list.first { isRemoved && $0.name.isEmpty && $0.peers.contains(peer) }
            state.withLock { ($0.finding, $0.isRunning) = (added.map { (owner, $0) }, false) }
        }
    }
}
