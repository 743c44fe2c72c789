/// Keeps the fields of a large value behind one reference, which its copies share until they change.
///
/// The compiler copies a struct in many places where it is only read, and counts a reference for each
/// list and each text in it. For the states, that would take half of the time of a decision.
@usableFromInline
struct CopyOnWrite<Value: Sendable>: Sendable {
    /// `@unchecked Sendable`: the value changes only through `own`, while it has a single owner.
    @usableFromInline
    final class Storage: @unchecked Sendable {
        @usableFromInline @exclusivity(unchecked) var value: Value

        init(_ value: Value) { self.value = value }
    }

    /// For reading only.
    @usableFromInline var shared: Storage

    init(_ value: Value) { shared = Storage(value) }

    /// For changing the value. No copy sees the change.
    @inlinable var own: Storage {
        @inline(__always) mutating get {
            if !isKnownUniquelyReferenced(&shared) { separate() }
            return shared
        }
    }

    @usableFromInline @inline(never)
    mutating func separate() { shared = Storage(shared.value) }
}

extension CopyOnWrite: Equatable where Value: Equatable {
    @usableFromInline
    static func == (left: Self, right: Self) -> Bool {
        left.shared === right.shared || left.shared.value == right.shared.value
    }
}

extension CopyOnWrite: Hashable where Value: Hashable {
    @usableFromInline
    func hash(into hasher: inout Hasher) { hasher.combine(shared.value) }
}
