package import MusterModel

/// Since when a group has its present members, for engines whose configuration has no version.
///
/// Known is only at which read of a term this process first saw them.
package struct ConfigurationAge<Members: Equatable & Sendable>: Sendable {
    private var known: Known?

    private struct Known {
        var term: Term
        var members: Members
        var since: LogIndex
    }

    package init() {}

    /// Notes the members of a confirmed view.
    package mutating func note(_ members: Members, at version: ConfigurationVersion) {
        // Restored data has lower indexes, and its first leader may have the same term.
        if let known, known.term == version.term, known.members == members,
            known.since <= version.index
        {
            return
        }
        known = Known(term: version.term, members: members, since: version.index)
    }

    /// Whether the present members are those that were valid at this version.
    package func isInForce(_ version: ConfigurationVersion, _ members: Members) -> Bool {
        guard let known else { return false }
        return known.term == version.term && known.members == members
            && known.since <= version.index
    }
}
