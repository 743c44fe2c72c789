/// Which partitions of the journal does this manager have to fold?
///
/// It needs its own ones, and those of the clusters whose inputs have come in a wrong partition. The others would cost
/// it as much as their owners. A manager without partitions keeps all that it has, and is ready to take over at once.
///
/// Example: a manager owns partition 0, and has dropped 1. An event of a cluster in partition 1 comes in partition 0.
/// The manager loads 1, decides that event, and keeps following 1.
struct FollowedPartitions: Sendable {
    /// The partitions that the manager is to work on. It owns each of them as soon as that is loaded.
    private(set) var assigned: Set<Int32> = []
    private var withMisplacedInputs: Set<Int32> = []
    private var dropped: Set<Int32> = []
    private var loading: Set<Int32> = []

    func isFollowed(_ partition: Int32) -> Bool { !dropped.contains(partition) }

    mutating func assign(_ partitions: Set<Int32>) { assigned = partitions }

    mutating func noteMisplacedInput(for partition: Int32) { withMisplacedInputs.insert(partition) }

    /// Returns those of the followed partitions that are not needed. They count as dropped from now on.
    mutating func takeUnneeded(of followed: [Int32]) -> [Int32] {
        if assigned.isEmpty { return [] }
        let unneeded = followed.filter { !isNeeded($0) }
        dropped.formUnion(unneeded)
        return unneeded
    }

    /// Returns the partitions whose loading has to begin.
    mutating func takeMissing() -> Set<Int32> {
        let missing = dropped.subtracting(loading).filter(isNeeded)
        loading.formUnion(missing)
        return missing
    }

    /// - Returns: whether the partition is still needed, and is followed from now on.
    mutating func noteLoaded(_ partition: Int32) -> Bool {
        loading.remove(partition)
        return isNeeded(partition) && dropped.remove(partition) != nil
    }

    private func isNeeded(_ partition: Int32) -> Bool {
        assigned.contains(partition) || withMisplacedInputs.contains(partition)
    }
}
