/// A setting in which the servers of a cluster have to agree (rule 1.14).
///
/// Each node states the value that its server has, or would have at its start. A member also states what
/// a newcomer needs, because only the engine knows which differences do harm.
///
/// A newcomer's limit may never be below the smallest limit of the members. For example, the members of an
/// etcd have quotas of 4 GB and 8 GB. A newcomer with 4 GB fits, and one with 2 GB does not.
package struct EngineSetting: Hashable, Sendable {
    package var name: String
    package var relation: Relation

    /// The node's own value, which is nil if unknown, and what it demands of a newcomer.
    package enum Relation: Hashable, Sendable {
        case limit(value: UInt64?, atLeast: UInt64?)
        case release(value: String?, atLeast: String?)
        case names(value: [String]?, contains: [String])
    }

    /// The name of the setting with the engine's own release.
    package static let releaseName = "release"
    /// The value of a limit that is switched off.
    package static let unlimited = UInt64.max

    package init(_ name: String, _ relation: Relation) {
        self.name = name
        self.relation = relation
    }
}

extension [EngineSetting] {
    private static let settingsMax = 16
    /// How many bytes all lists of names may take in a message.
    private static let listBytesMax = 12_000

    /// The settings in a fixed order, as far as they fit into a message. A value that is too long counts as
    /// unknown, because a part of a list would seem to lack names.
    package var limited: [EngineSetting] {
        var bytesLeft = Self.listBytesMax
        func fitting(_ names: [String]) -> [String]? {
            let bytes = names.reduce(0) { $0 + $1.utf8.count + 12 }
            guard bytes <= bytesLeft else { return nil }
            bytesLeft -= bytes
            return names.sorted()
        }
        return sorted { $0.name < $1.name }.prefix(Self.settingsMax).map { setting in
            var relation = setting.relation
            switch relation {
            case .limit: break
            case .release(let value, let least):
                relation = .release(
                    value: value?.cut(toBytes: 100), atLeast: least?.cut(toBytes: 100))
            case .names(let value, let needed):
                // The demand of a member matters more than its own value.
                let demand = fitting(needed) ?? []
                relation = .names(value: value.flatMap(fitting), contains: demand)
            }
            return EngineSetting(setting.name.cut(toBytes: 100), relation)
        }
    }
}
