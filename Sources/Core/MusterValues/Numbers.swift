// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

// Numbers with different meanings have different types. They are public and inlinable like names.

/// A 64-bit number with its own meaning.
public protocol Number: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The bare number.
    var value: UInt64 { get }
    /// The number of that value.
    init(_ value: UInt64)
}

extension Number {
    @inlinable public static func < (left: Self, right: Self) -> Bool { left.value < right.value }
    @inlinable public var description: String { String(value) }
    /// The next number. The maximum stays the maximum, because records may contain any number.
    @inlinable public var next: Self { Self(value == .max ? value : value + 1) }
}

/// The place of a decision in its cluster's chain: the first is 1.
public struct SequenceNumber: Number {
    public let value: UInt64
    @inlinable public init(_ value: UInt64) { self.value = value }
}

/// The place of a record in a topic partition: the first is 0; offsets may have gaps.
public struct Offset: Number {
    public let value: UInt64
    @inlinable public init(_ value: UInt64) { self.value = value }
    public static let zero = Offset(0)
}

/// A node's incarnation: how often a process has been started on its store.
public struct Incarnation: Number {
    public let value: UInt64
    @inlinable public init(_ value: UInt64) { self.value = value }
}

/// Counts the changes of a cluster's members, roles, floors and policy; requests may name it.
public struct MembershipVersion: Number {
    public let value: UInt64
    @inlinable public init(_ value: UInt64) { self.value = value }
}

/// A number with its noun: `1 voter`, `3 voters`.
package func counted(_ count: some BinaryInteger, _ noun: String) -> String {
    count == 1 ? "1 \(noun)" : "\(count) \(noun)s"
}
