package import MusterModel

/// What an engine keeps in the data directory of a node.
///
/// The directory may hold anything else, too: it may be `/var/lib`. The agent moves and deletes only
/// what `data` has proved to be its server's.
package struct EngineDisk: Sendable {
    /// Finds the server's data in the directory, for the node with this identity.
    package var data: @Sendable (String, NodeFolder.Mark) throws(LocalProblem) -> ServerData
    /// Nil if the engine has no ids for its disks. Stores are random then.
    package var stores: Stores?
    /// Turns the stored id of a cluster into the form that the engine's own tools print.
    package var printedCluster: @Sendable (String) -> String

    /// How the stores of a node follow from the engine's ids of its disks.
    ///
    /// Such an engine tells an old member from a new one by itself. So a node may join again with its
    /// data, and the executor decides what `prepareNode` has to clear.
    package struct Stores: Sendable {
        /// Whether the directory still is the store of this mark.
        package var isKept: @Sendable (String, NodeFolder.Mark) throws(LocalProblem) -> Bool
        /// A new store for the directory, after the node's last one; nil if it had none.
        package var next: @Sendable (String, StoreID?) throws(LocalProblem) -> StoreID

        package init(
            isKept: @escaping @Sendable (String, NodeFolder.Mark) throws(LocalProblem) -> Bool,
            next: @escaping @Sendable (String, StoreID?) throws(LocalProblem) -> StoreID
        ) {
            self.isKept = isKept
            self.next = next
        }
    }

    package init(
        data: @escaping @Sendable (String, NodeFolder.Mark) throws(LocalProblem) -> ServerData,
        stores: Stores? = nil, printedCluster: @escaping @Sendable (String) -> String = { $0 }
    ) {
        self.data = data
        self.stores = stores
        self.printedCluster = printedCluster
    }
}
