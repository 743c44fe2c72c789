// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// A Raft term.
public struct Term: Number {
    public let value: UInt64
    @inlinable public init(_ value: UInt64) { self.value = value }
}

/// A position in a Raft log.
public struct LogIndex: Number {
    public let value: UInt64
    @inlinable public init(_ value: UInt64) { self.value = value }
}

/// The version of a group's committed configuration: ordered by term, then by configuration index
/// (or the applied index of a linearizable read, where the engine has no configuration index).
public struct ConfigurationVersion: Hashable, Comparable, Sendable, CustomStringConvertible {
    public var term: Term
    public var index: LogIndex

    public init(term: Term, index: LogIndex) {
        self.term = term
        self.index = index
    }

    @inlinable public static func < (left: Self, right: Self) -> Bool {
        left.term == right.term ? left.index < right.index : left.term < right.term
    }

    @inlinable public var description: String { "\(term).\(index)" }
}
