/// What exactly a problem of a node is, in a word for programs.
///
/// Agents and hooks choose their kinds. A dot makes a kind more exact: `brokerAbsent.crashed` is one way
/// of `brokerAbsent`. Programs may rely on a kind, so it keeps its meaning.
package struct ProblemKind: Hashable, Sendable, ExpressibleByStringLiteral {
    package let name: String

    package init(_ name: String) { self.name = name }
    package init(stringLiteral name: String) { self.name = name }

    /// A more exact kind.
    package func refined(_ detail: String) -> ProblemKind { ProblemKind("\(name).\(detail)") }

    /// Whether it is the general kind, or a more exact form of it.
    package func isWithin(_ general: ProblemKind) -> Bool {
        self == general || name.hasPrefix(general.name + ".")
    }
}

// The kinds on which one agent relies in the reports of others.
extension ProblemKind {
    /// No process of the broker runs.
    package static let brokerAbsent: Self = "brokerAbsent"
    /// After a partition, the broker has to give up its copy of the metadata.
    package static let metadataSplit: Self = "metadataSplit"
    /// A stream exists with which no broker can start.
    package static let halfDeclaredStream: Self = "halfDeclaredStream"
    /// The broker has lost its data of the stream coordinator.
    package static let coordinatorDataLost: Self = "coordinatorDataLost"
}

/// A number that belongs to a problem, and may change while the problem stays the same.
package struct ProblemMeasurement: Hashable, Sendable {
    /// It ends with the unit, as in `freeBytes`.
    package var name: String
    package var value: Int64

    package init(_ name: String, _ value: some BinaryInteger) {
        self.name = name
        self.value = Int64(clamping: value)
    }
}
