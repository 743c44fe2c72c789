/// What happens to an append of a manager.
package enum AppendFate: String, CaseIterable, Sendable {
    case written
    /// It fails, and is never written.
    case lost
    /// It is written, but the manager is told that it has failed.
    case unacknowledged
    /// It fails, and is written seconds later.
    case late
    /// It is written twice.
    case repeated
}
