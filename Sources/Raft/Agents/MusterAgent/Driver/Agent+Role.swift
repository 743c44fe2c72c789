internal import MusterModel

extension Agent {
    /// The role of a node in its groups.
    public enum Role: String, CaseIterable, Hashable, Sendable {
        /// Joins as a learner and is promoted when it has caught up.
        case voter
        /// A learner that is promoted only by request or as a replacement.
        case replica
        /// A permanent learner.
        case readonly

        var core: MusterModel.Role {
            switch self {
            case .voter: .voter
            case .replica: .replica
            case .readonly: .readonly
            }
        }
    }
}
