/// Why a manager may be blind, whatever the nodes of one cluster report (rule 3.7).
package struct Blindness: Hashable, Sendable {
    package var kind: Kind
    /// The number of silent nodes, or the lag in milliseconds.
    package var count: UInt64
    /// The number of nodes that the manager serves, or the allowed lag in milliseconds.
    package var of: UInt64

    /// The kind of blindness.
    package enum Kind: String, CaseIterable, Hashable, Sendable {
        /// Many of the manager's nodes became silent at the same time.
        case fleet
        /// The manager reads records more than one lease late.
        case lag
    }

    package init(kind: Kind, count: UInt64, of: UInt64) {
        self.kind = kind
        self.count = count
        self.of = of
    }

    /// The minimum number of silent nodes.
    package static let nodesMin = 5
    /// The minimum percentage of silent nodes.
    package static let percent = 30
    /// The time in which they become silent, in leases.
    package static let leases = 2
}
