/// The process that decided, and its version.
package struct ManagerIdentity: Hashable, Sendable {
    /// Random per process.
    package var id: Identifier
    package var version: String

    package init(id: Identifier, version: String) {
        self.id = id
        self.version = version
    }
}
