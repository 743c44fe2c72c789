internal import MusterCommandLine
package import MusterModel

/// Why a group does not have the replicas that it should have, and no move changes that.
package struct PlacementProblem: ResultObject {
    /// What is wrong with the group.
    package enum Kind: String, CaseIterable, ResultConvertible {
        /// Nobody has reported its members.
        case unreported
        /// It has too few replicas on nodes that keep them.
        case short
        /// It has too many replicas.
        case surplus
        /// Too many of its replicas share a zone.
        case crowded
    }

    package let group: GroupID
    package let kind: Kind
    package let replicas: Int
    package let wanted: Int
    package let sentence: String

    package static let form = ResultForm<PlacementProblem>([
        .init("group", "the group") { $0.group },
        .init("kind", "the kind of problem") { $0.kind },
        .init("replicas", "number of its voters") { $0.replicas },
        .init("wanted", "how many it should have") { $0.wanted },
        .init("sentence", "the description of the problem", title: "description") { $0.sentence },
    ])
}
