import MusterModel

// Rule 8.8: records the space of a node's disk, and how far placement can rely on it.

extension NodeState {
    /// Agents report space once a minute by default, so a correction arrives within this time.
    private static let correctionDelayMax: Duration = .seconds(90)
    /// How long an engine may take to free the space of a replica that has left.
    private static let freeingDelayMax: Duration = .seconds(15 * 60)

    mutating func recordSpace(_ new: DiskSpace?, at now: Timestamp) {
        defer { (space, arrivedBytes) = (new, 0) }
        forgetExpiredRecordsOfSpace(at: now)
        guard let old = space, let new else { return }
        if new.isJump(after: old) {
            spaceJump = SpaceJump(
                totalBefore: spaceJump?.totalBefore ?? old.total,
                until: now + Self.correctionDelayMax)
        }
        vacatedSpace = vacatedSpace?.remainder(afterChangeFrom: old, to: new)
    }

    /// Counts the space of a replica that has arrived as used, without waiting for the next report.
    mutating func occupySpace(bytes: UInt64) {
        let occupied = min(bytes, space?.free ?? 0)
        space?.free -= occupied
        arrivedBytes = arrivedBytes.saturating(plus: occupied)
    }

    /// Counts the space of a replica that has left as free, without waiting for the next report.
    mutating func vacateSpace(bytes: UInt64, at now: Timestamp) {
        guard let old = space, bytes > 0 else { return }
        space?.free = min(old.total, old.free.saturating(plus: bytes))
        forgetExpiredRecordsOfSpace(at: now)
        // Later moves do not extend the time. New data looks like space that is not freed, so a
        // disk that keeps growing would otherwise fill unnoticed.
        var vacated = vacatedSpace ?? VacatedSpace(until: now + Self.freeingDelayMax)
        vacated.unreportedBytes = vacated.unreportedBytes.saturating(plus: bytes)
        vacatedSpace = vacated
    }

    private mutating func forgetExpiredRecordsOfSpace(at now: Timestamp) {
        if let until = spaceJump?.until, until <= now { spaceJump = nil }
        if let until = vacatedSpace?.until, until <= now { vacatedSpace = nil }
    }
}

extension VacatedSpace {
    /// What remains to be freed after a report; nil if nothing does.
    fileprivate func remainder(afterChangeFrom old: DiskSpace, to new: DiskSpace) -> VacatedSpace? {
        let stillInUse = min(unreportedBytes, new.used.saturating(minus: old.used))
        let freed = old.used.saturating(minus: new.used)
        var remainder = VacatedSpace(until: until)
        remainder.unfreedBytes = unfreedBytes.saturating(plus: stillInUse).saturating(minus: freed)
        return remainder.unfreedBytes > 0 ? remainder : nil
    }
}
