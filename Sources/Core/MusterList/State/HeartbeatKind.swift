/// What the heartbeats of a node have shown about themselves.
package enum HeartbeatKind: String, CaseIterable, Hashable, Sendable {
    /// They have only the name of the node.
    case anonymous
    /// They say something about their process, so those of a rival can be told from them.
    case marked
}
