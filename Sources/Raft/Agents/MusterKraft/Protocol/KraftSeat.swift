internal import MusterModel

/// A controller on one disk. It votes or reads as such.
struct KraftSeat: Hashable, Sendable {
    var id: Int32
    /// The id of its log directory.
    var directory: StoreID

    /// The name of its node in Muster. Kafka's controllers have only numbers.
    var node: NodeID { Self.node(of: id) }

    /// Whether a store is on this directory. See `KraftStore`.
    func carries(_ store: StoreID) -> Bool { store.high == directory.high }

    static func node(of id: Int32) -> NodeID { NodeID(unchecked: "controller-\(id)") }
}
