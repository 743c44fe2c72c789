package import MusterValues

/// Rule 10.9: which process does a message mean that need not state its disk and its start?
///
/// What the message leaves out is what was last known of the node. For example, n1 has started with disk A
/// and start 3. A `nodeDown` without either means that process. One with start 2, or with disk B, does not.
package struct StatedProcess {
    let store: StoreID?
    let start: Incarnation?
    let isOtherDisk: Bool
    private let isEarlierStart: Bool

    /// - Parameter known: nil if the node is new.
    package init(
        store stated: StoreID?, start statedStart: Incarnation?, of known: ListedNode.Profile?
    ) {
        store = stated ?? known?.store
        isOtherDisk = stated != nil && known?.store != nil && stated != known?.store
        // Starts are counted on each disk.
        let knownStart = isOtherDisk ? nil : known?.start
        start = statedStart ?? knownStart
        isEarlierStart =
            if let statedStart, let knownStart { statedStart < knownStart } else { false }
    }

    /// Whether the message is about another process than the known one and its successors on that disk.
    package var isOtherProcess: Bool { isOtherDisk || isEarlierStart }
}
