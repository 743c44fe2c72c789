package import MusterModel

/// Decides which quorum queues are proved to be deleted.
///
/// The tables of a broker are empty while it joins a cluster or catches up, and a broker on a new disk
/// knows no queue at all. So a queue is deleted only if no running broker knows it, and one of them has
/// members of queues on its present disk. Unless a majority of several brokers says that, it has to stay
/// so for a while, and no other broker may run a member. A broker that is cut off knows no newer queue.
package struct DeletionWatch: Sendable {
    /// Since when each queue has been missing in every look.
    private var missing: [GroupID: Duration] = [:]

    /// The brokers that have answered, and the quorum queues that any of them knows.
    package struct Witnesses: Sendable {
        var brokers: [NodeID]
        var groups: Set<GroupID>

        package init(brokers: [NodeID], groups: Set<GroupID>) {
            self.brokers = brokers
            self.groups = groups
        }
    }

    private static let patience = Duration.seconds(10)

    package init() {}

    /// Notes a look, and returns those of the queues that are deleted.
    ///
    /// - Parameters:
    ///   - gone: the queues whose members this broker should have, and has not.
    ///   - brokers: how many brokers RabbitMQ's cluster has.
    ///   - hasKeptDisk: whether a broker has members of queues on its present disk.
    ///   - runningHosts: the brokers that have a member of a queue, and whose agents do not report them as stopped.
    package mutating func note(
        _ gone: [GroupID], by witnesses: Witnesses, of brokers: Int,
        hasKeptDisk: (NodeID) -> Bool, runningHosts: (GroupID) -> [NodeID], now: Duration
    ) -> [GroupID] {
        let earlier = missing
        missing = [:]
        guard witnesses.brokers.contains(where: hasKeptDisk) else { return [] }
        let isMajority = witnesses.brokers.count > max(1, brokers / 2)
        return gone.filter { group in
            // Its member may also have moved to another broker.
            if witnesses.groups.contains(group) { return false }
            guard isMajority || runningHosts(group).allSatisfy(witnesses.brokers.contains) else {
                return false
            }
            let since = earlier[group] ?? now
            missing[group] = since
            return isMajority || now - since >= Self.patience
        }
    }
}
