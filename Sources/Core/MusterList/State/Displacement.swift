package import MusterValues

/// Rule 10.14: another node has the address or the disk of a node.
package struct Displacement: Hashable, Sendable {
    /// What the other node has.
    package enum Object: String, CaseIterable, Hashable, Sendable {
        case address, disk
    }

    package var by: NodeID
    package var from: Object
    package var since: Timestamp

    package init(by other: NodeID, from object: Object, since: Timestamp) {
        (by, from, self.since) = (other, object, since)
    }
}
