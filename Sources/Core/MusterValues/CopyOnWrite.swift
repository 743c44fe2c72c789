// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// Keeps the fields of a large value behind one reference, which its copies share until they change.
///
/// The compiler copies a struct in many places where it is only read, and counts a reference for each
/// list and each text in it. For the states, that would take half of the time of a decision.
///
/// Public and inlinable for the same reason as `SortedMap`.
public struct CopyOnWrite<Value: Sendable>: Sendable {
    /// `@unchecked Sendable`: the value changes only through `own`, while it has a single owner.
    public final class Storage: @unchecked Sendable {
        /// The compiler checks the accesses to the owner instead. Other modules would ignore the attribute.
        @usableFromInline @exclusivity(unchecked) var stored: Value

        @inlinable public var value: Value {
            @inline(__always) _read { yield stored }
            @inline(__always) _modify { yield &stored }
        }

        @inlinable init(_ value: Value) { stored = value }
    }

    /// For reading only.
    public var shared: Storage

    @inlinable public init(_ value: Value) { shared = Storage(value) }

    /// For changing the value. No copy sees the change.
    @inlinable public var own: Storage {
        @inline(__always) mutating get {
            if !isKnownUniquelyReferenced(&shared) { separate() }
            return shared
        }
    }

    @inlinable @inline(never)
    mutating func separate() { shared = Storage(shared.value) }
}

extension CopyOnWrite: Equatable where Value: Equatable {
    @inlinable public static func == (left: Self, right: Self) -> Bool {
        left.shared === right.shared || left.shared.value == right.shared.value
    }
}

extension CopyOnWrite: Hashable where Value: Hashable {
    @inlinable public func hash(into hasher: inout Hasher) { hasher.combine(shared.value) }
}
