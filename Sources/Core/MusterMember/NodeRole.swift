package import MusterValues

/// The intended role of a node in its Raft groups. In a list of members, it is only a label.
public enum NodeRole: String, CaseIterable, Hashable, Sendable {
    /// Joins as a learner and is promoted when it has caught up.
    case voter
    /// A learner; promoted by request or by a replacement only.
    case replica
    /// Always a learner.
    case readonly

    package init(_ role: Role) {
        switch role {
        case .voter: self = .voter
        case .replica: self = .replica
        case .readonly: self = .readonly
        }
    }

    package var core: Role {
        switch self {
        case .voter: .voter
        case .replica: .replica
        case .readonly: .readonly
        }
    }
}
