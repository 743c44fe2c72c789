/// The moment up to which reports about a group do not count any more: the group was deleted, or
/// reports about two groups with its name were mixed.
package struct HistoryReset: Hashable, Sendable {
    package var group: GroupID
    package var at: Timestamp
    /// The incarnation that has ended; nil if none has, or if it is unknown.
    package var ended: GroupIncarnation?

    package init(group: GroupID, at: Timestamp, ended: GroupIncarnation?) {
        self.group = group
        self.at = at
        self.ended = ended
    }
}
