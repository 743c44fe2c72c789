/// The space on the file system of a node's data, in bytes.
package struct DiskSpace: Hashable, Sendable {
    package var free: UInt64
    package var total: UInt64

    package init(free: UInt64, total: UInt64) {
        self.free = free
        self.total = total
    }

    /// No disk and no replica is larger: an exabyte. Sums of such values cannot overflow unnoticed.
    package static let bytesMax: UInt64 = 1 << 60

    /// Whether a disk can have these values.
    package var isPossible: Bool { total > 0 && free <= total && total <= Self.bytesMax }

    package var used: UInt64 { total - min(free, total) }

    /// So many percent of the disk, in bytes.
    package func bytes(percent: UInt32) -> UInt64 {
        total / 100 * UInt64(percent) + total % 100 * UInt64(percent) / 100
    }

    /// Whether it differs from an earlier value by a hundredth of the disk.
    package func isNews(after old: DiskSpace) -> Bool {
        let step = max(1, total / 100)
        return free.difference(to: old.free) >= step || total.difference(to: old.total) >= step
    }

    /// Whether the size has changed by more than a twentieth of the disk, or the use by more than
    /// a tenth.
    package func isJump(after old: DiskSpace) -> Bool {
        total.difference(to: old.total) > old.total / 20
            || used.difference(to: old.used) > old.total / 10
    }
}

/// The bytes that the replica of a group takes on a node.
package struct ReplicaSize: Hashable, Sendable {
    package var group: GroupID
    package var bytes: UInt64

    package init(group: GroupID, bytes: UInt64) {
        self.group = group
        self.bytes = bytes
    }

    /// Whether it differs from an earlier size by an eighth, and by a megabyte.
    package func isNews(after old: UInt64) -> Bool {
        bytes.difference(to: old) >= max(old / 8, 1 << 20)
    }
}

extension UInt64 {
    fileprivate func difference(to other: UInt64) -> UInt64 {
        self > other ? self - other : other - self
    }

    /// The sum, or the largest value.
    package func saturating(plus other: UInt64) -> UInt64 { self + Swift.min(other, .max - self) }

    /// The difference, or zero.
    package func saturating(minus other: UInt64) -> UInt64 { self - Swift.min(other, self) }
}
