/// Why a server does not append a record of a client.
package enum Rejection: Error, Hashable, Sendable {
    case unreadable(String)
    case forbidden(String)
    case tooLarge(bytes: Int)
    /// The client has known an earlier log with other partitions. Its reader is about to learn that.
    case misplaced
}
