package import MusterModel
internal import MusterState

extension Placement {
    /// Rule 8.8: a node's disk space, adjusted for the moves in progress.
    ///
    /// A report may or may not include a move that ends soon after it. So the use is known only within
    /// two bounds. A replica has to fit above the upper bound, and a disk is nearly full only by the
    /// lower one. Rebalancing also allows for a report that is wrong, or includes replicas that have left.
    package struct Disk: Hashable, Sendable {
        package let space: DiskSpace
        /// Whether the report has just changed suddenly, and may still be corrected.
        let isInDoubt: Bool
        /// The size that determines the node's fair share: the last one that is not in doubt.
        let trustedTotal: UInt64
        /// What `space` counts as used for the moves that have ended since the last report.
        private let arrivedBytes: UInt64
        /// What it counts as free for such moves.
        private let departedBytes: UInt64
        private let usedBytesMax: UInt64
        private let nearlyFullThreshold: UInt64
        /// The bytes of replicas that have left, which the engine is expected to free.
        private let unfreedBytes: UInt64
        /// The total size of the replicas that are being moved to this disk. Bytes that have
        /// already arrived are also in `space`, so the estimate errs on the safe side.
        var incomingBytes: UInt64 = 0
        /// The total size of the replicas that are being moved off this disk.
        var outgoingBytes: UInt64 = 0

        /// Returns nil if the node has reported no space.
        init?(of node: NodeState, _ policy: Policy, at moment: Timestamp) {
            guard let space = node.space else { return nil }
            let jump = node.spaceJump.flatMap { moment < $0.until ? $0 : nil }
            self.space = space
            isInDoubt = jump != nil
            trustedTotal = jump?.totalBefore ?? space.total
            usedBytesMax = space.bytes(percent: policy.diskUseMax)
            nearlyFullThreshold = space.bytes(percent: policy.diskUseRelieved)
            let vacated = node.vacatedSpace.flatMap { moment < $0.until ? $0 : nil }
            unfreedBytes = vacated?.unfreedBytes ?? 0
            (arrivedBytes, departedBytes) = (node.arrivedBytes, vacated?.unreportedBytes ?? 0)
        }

        /// How many more bytes the disk can take before it reaches its usage limit.
        package var bytesAvailable: UInt64 {
            let usedAtMost = space.used.saturating(plus: departedBytes)
            return usedBytesMax.saturating(minus: usedAtMost.saturating(plus: incomingBytes))
        }

        /// Whether the disk will still be too full after the running moves off it have finished.
        package var isNearlyFull: Bool {
            let usedAtLeast = space.used.saturating(minus: arrivedBytes)
            return usedAtLeast.saturating(minus: outgoingBytes) > nearlyFullThreshold
        }

        /// How many more bytes should leave the disk, so that it is no longer nearly full.
        var excessBytes: UInt64 {
            isInDoubt
                ? 0
                : stayingBytes.saturating(minus: arrivedBytes).saturating(
                    minus: nearlyFullThreshold)
        }

        /// How many millionths of the disk are in use after all running moves, and after it has
        /// gained or lost some more bytes.
        func expectedUse(gaining gain: UInt64 = 0, losing loss: UInt64 = 0) -> Int128 {
            let bytes = Int128(stayingBytes) + Int128(incomingBytes) + Int128(gain) - Int128(loss)
            return bytes * 1_000_000 / Int128(max(space.total, 1))
        }

        private var stayingBytes: UInt64 {
            space.used.saturating(minus: outgoingBytes).saturating(minus: unfreedBytes)
        }
    }
}
