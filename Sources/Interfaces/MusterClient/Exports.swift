// Whoever uses the client also uses nodes and memberships.
@_exported public import MusterMember

/// The membership of a cluster. The alias hides the name that the rules have for a node's standing.
public typealias Membership = MusterMember.Membership
