/// A permit as agents know it. They keep it on their disks, because the journal can lose a permit while its
/// owner still relies on it (rule 7.14).
package struct KnownPermit: Hashable, Sendable {
    package var node: NodeID
    package var id: RequestID
    package var owner: Principal
    package var ending: Permit.Ending
    package var since: Timestamp
    package var until: Timestamp
    package var name: RequestID?
    package var sudoUser: Principal?

    package init(_ permit: Permit, of node: NodeID) {
        self.node = node
        id = permit.id
        owner = permit.claim.principal
        ending = permit.ending
        since = permit.claim.since
        until = permit.claim.until
        (name, sudoUser) = (permit.claim.name, permit.claim.sudoUser)
    }
}
