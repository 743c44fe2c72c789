// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// The desired role of a node (rule 1.8).
public enum Role: String, CaseIterable, Hashable, Sendable {
    /// Joins as a learner and is promoted when it has caught up.
    case voter
    /// A learner; promoted by request or by a replacement only.
    case replica
    /// A learner that is never promoted, unless a request changes its role.
    case readonly
}
