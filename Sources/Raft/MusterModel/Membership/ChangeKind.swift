/// The kind of a change of the membership.
package enum ChangeKind: String, CaseIterable, Hashable, Sendable {
    case join
    case remove
    case leave
    case promote
    case demote
    case transfer
    case replace
}
