package import MusterModel

/// What an engine keeps in the data directory of a node.
///
/// The directory may hold anything else, too: it may be `/var/lib`. The agent moves and deletes only
/// what `data` has proved to be its server's.
package struct EngineDisk: Sendable {
    /// Finds the server's data in the directory, for the node with this identity.
    package var data: @Sendable (String, NodeFolder.Mark) throws(LocalProblem) -> ServerData
    /// Reads the engine's id of the disk, which then is the node's store; nil if it has none.
    package var store: @Sendable (String) throws(LocalProblem) -> StoreID?

    package init(
        data: @escaping @Sendable (String, NodeFolder.Mark) throws(LocalProblem) -> ServerData,
        store: @escaping @Sendable (String) throws(LocalProblem) -> StoreID? = { _ in nil }
    ) {
        self.data = data
        self.store = store
    }
}
