/// The relation of a node to its cluster.
package enum Membership: String, CaseIterable, Hashable, Sendable {
    case known
    case joining
    case member
    case leaving
    case removing
    case removed
}
