internal import MusterAgent
internal import MusterModel

/// The stores of a controller's node.
///
/// Kafka knows a disk by the id of its directory, and that is the node's first store on it. The id
/// can outlive a store: `--initial-controllers` formats a new disk with the old id, and a combined
/// server needs its id for its partitions when it joins again. A later store has the first half of
/// the id and a random second half, so that the leader's agent finds its replica.
///
/// A directory that is not formatted has a store, too, so that a lost disk can be announced. It keeps
/// the first half of the store before it, and its last 32 bits are zero.
enum KraftStore {
    /// Whether the directory still is the store of the mark.
    static func isKept(in path: String, _ mark: NodeFolder.Mark) throws(LocalProblem) -> Bool {
        let store = mark.identity.store
        guard let disk = try KraftDisk(in: path) else {
            return try KraftDisk(clearedIn: path, of: store) != nil || isUnformatted(store)
        }
        guard disk.directory == store || disk.seat.carries(store) && !isUnformatted(store) else {
            return false
        }
        return try StoreStamp(store, in: KraftDisk.log(in: path)).exists() || !mark.hasData
    }

    /// A store that the node has not had yet.
    ///
    /// - Parameter earlier: its last one; nil if it had none.
    static func next(in path: String, after earlier: StoreID?) throws(LocalProblem) -> StoreID {
        let random = UInt64.random(in: 1 ... .max)
        guard let disk = try KraftDisk(in: path) else {
            return StoreID(high: earlier?.high ?? 0, low: random << 32)
        }
        guard let earlier, !isFirst(earlier) else { return disk.directory }
        // An id from `--initial-controllers` may also be that of a store before the last one.
        let mayBeUsed = disk.seat.carries(earlier) || KraftDisk.hasInitialVoters(path)
        return mayBeUsed ? StoreID(high: disk.directory.high, low: random | 1) : disk.directory
    }

    /// Whether it is the store of a directory that waits for the node's first format.
    static func isFirst(_ store: StoreID) -> Bool { store.high == 0 && isUnformatted(store) }

    private static func isUnformatted(_ store: StoreID) -> Bool { store.low << 32 == 0 }
}
