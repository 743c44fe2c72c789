/// Which partitions of the journal does this manager have to fold?
///
/// It needs its own ones. The others would cost it as much as their owners. A manager without partitions keeps all
/// that it has, and is ready to take over at once.
///
/// Example: a manager owns partition 0, and has dropped 1. When it gets 1, it loads that partition first.
struct FollowedPartitions: Sendable {
    /// The partitions that the manager is to work on. It owns each of them as soon as that is loaded.
    private(set) var assigned: Set<Int32> = []
    private var dropped: Set<Int32> = []
    private var loading: Set<Int32> = []

    func isFollowed(_ partition: Int32) -> Bool { !dropped.contains(partition) }

    mutating func assign(_ partitions: Set<Int32>) { assigned = partitions }

    /// Returns those of the followed partitions that are not needed. They count as dropped from now on.
    mutating func takeUnneeded(of followed: [Int32]) -> [Int32] {
        if assigned.isEmpty { return [] }
        let unneeded = followed.filter { !assigned.contains($0) }
        dropped.formUnion(unneeded)
        return unneeded
    }

    /// Returns the partitions whose loading has to begin.
    mutating func takeMissing() -> Set<Int32> {
        let missing = dropped.subtracting(loading).intersection(assigned)
        loading.formUnion(missing)
        return missing
    }

    /// - Returns: whether the partition is still needed, and is followed from now on.
    mutating func noteLoaded(_ partition: Int32) -> Bool {
        loading.remove(partition)
        return assigned.contains(partition) && dropped.remove(partition) != nil
    }
}
