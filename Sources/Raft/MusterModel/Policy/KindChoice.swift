/// What a `configure` before the first node has said about the kind of the cluster (rule 10.11).
package enum KindChoice: String, CaseIterable, Hashable, Sendable {
    case raft
    /// Nothing, so the first node decides.
    case open
    /// The same, but also in a list of members only the listed nodes may join.
    case openToListed
}
