/// The newest command that writes the address of a node to the member list of its engine (rule 6.16).
package struct AddressCorrection: Hashable, Sendable {
    /// Nil if the command has ended.
    package var outstanding: IssuedCommand?
    /// When it was issued, or when it has ended.
    package var since: Timestamp
    /// The requests that wait for it.
    package var requests: [RequestID] = []
    /// How many commands in a row have failed.
    package var failures: UInt32 = 0

    package init(since: Timestamp) { self.since = since }
}
