/// The view of a server that leads a group with a known name, and that cannot follow from the known
/// configuration (rule 2.8). It does not count.
package struct Stray: Hashable, Sendable {
    package var group: GroupID
    package var term: Term
    /// The configuration that the server reports.
    package var configuration: GroupState.Configuration
    /// When the server first reported such a view.
    package var since: Timestamp

    package init(
        group: GroupID, term: Term, configuration: GroupState.Configuration, since: Timestamp
    ) {
        self.group = group
        self.term = term
        self.configuration = configuration
        self.since = since
    }
}
