package import MusterFormat
package import MusterValues

/// The sign of life of a node in a list. Only the name is required.
package struct ShortHeartbeat: Hashable, Sendable {
    /// The progress of a copy to the node.
    package struct Copy: Hashable, Sendable {
        /// A list has one group: all its data.
        package static let group = GroupID(unchecked: "data")

        package var group = Self.group
        package var bytes: UInt64
        package var bytesTotal: UInt64?

        package init(bytes: UInt64, bytesTotal: UInt64?) {
            self.bytes = bytes
            self.bytesTotal = bytesTotal
        }
    }

    package var node: NodeID
    package var store: StoreID?
    package var start: Incarnation?
    package var process: ProcessName?
    package var copies: [Copy] = []

    package init(node: NodeID, of mark: ProcessMark) {
        self.node = node
        (store, start, process) = (mark.store, mark.start, mark.process)
    }

    /// Visits the fields after the cluster.
    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("store", &store, "Its disk.")
        try field("start", &start, "Its incarnation.")
        try field("process", &process, "The name of its process.")
        try field("copies", &copies, default: [], "The copy to the node in progress.")
    }
}

extension ShortHeartbeat.Copy: WireObject {
    package static var zero: Self { Self(bytes: 0, bytesTotal: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("bytes", &bytes, "The number of copied bytes.")
        try field("bytesTotal", &bytesTotal, "The number of bytes to copy; absent if unknown.")
    }
}
