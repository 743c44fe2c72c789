package import MusterModel

/// A node of the group that a check of hooks simulates.
package struct CheckedNode: Hashable, Sendable {
    package var name: NodeID
    /// Where its server listens.
    package var address: String
    /// Its data directory.
    package var data: String
    package var store: StoreID

    package init(name: NodeID, address: String, data: String) {
        self.name = name
        self.address = address
        self.data = data
        store = Self.newStore
    }

    /// Gives the node a new disk.
    mutating func renew() { store = Self.newStore }

    private static var newStore: StoreID {
        Identifier(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
    }
}
