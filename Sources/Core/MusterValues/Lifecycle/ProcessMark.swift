/// Rule 10.9: what a message says about the process that it is about. Each part is optional.
///
/// Two marks mean the same process unless a part that both have tells them apart. For example, n1 has started
/// with disk A and start 3. A `nodeDown` without either means that process. One with start 2, or with disk B, does not.
package struct ProcessMark: Hashable, Sendable {
    /// How a process relates to a known one.
    package enum Relation: Sendable {
        case same
        /// A later start on the same disk. The known process has ended.
        case successor
        case predecessor
        case other
    }

    package var store: StoreID?
    /// The number of the start on that disk.
    package var start: Incarnation?
    package var process: ProcessName?
    /// Empty if it is not stated.
    package var address: String

    package init(
        store: StoreID? = nil, start: Incarnation? = nil, process: ProcessName? = nil,
        address: String = ""
    ) {
        self.store = store
        self.start = start
        self.process = process
        self.address = address
    }

    /// The first part that differs decides: the disk, the start, the name of the process, the address.
    package func relation(to known: ProcessMark) -> Relation {
        if hasOtherDisk(than: known) { return .other }
        if let start, let knownStart = known.start, start != knownStart {
            return start > knownStart ? .successor : .predecessor
        }
        if let process, let knownProcess = known.process {
            return process == knownProcess ? .same : .other
        }
        return hasOtherAddress(than: known) ? .other : .same
    }

    /// Whether a message with this mark counts for the known process.
    package func counts(for known: ProcessMark) -> Bool {
        switch relation(to: known) {
        case .same, .successor: true
        case .predecessor, .other: false
        }
    }

    /// Whether both name the same process. It is not enough that nothing tells them apart.
    package func namesSameProcess(as known: ProcessMark) -> Bool {
        let sharesName =
            start != nil && known.start != nil || process != nil && known.process != nil
        return sharesName && relation(to: known) == .same
    }

    /// False unless both state a disk.
    package func hasOtherDisk(than known: ProcessMark) -> Bool {
        store != nil && known.store != nil && store != known.store
    }

    /// False unless both state an address.
    package func hasOtherAddress(than known: ProcessMark) -> Bool {
        !address.isEmpty && !known.address.isEmpty && address != known.address
    }

    /// The number of parts that both have, with the same value.
    package func agreement(with known: ProcessMark) -> Int {
        [
            store != nil && store == known.store, start != nil && start == known.start,
            process != nil && process == known.process,
            !address.isEmpty && address == known.address,
        ].count { $0 }
    }
}
