// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// A small sorted map: two arrays with binary search.
///
/// The order of a `Dictionary` differs between processes, so the state does not use one.
///
/// Public and inlinable, because the compiler specializes no generic functions of package types in
/// other modules. Unspecialized ones are about ten times slower.
public struct SortedMap<Key: Comparable & Sendable, Value: Sendable>: Sendable {
    @usableFromInline var allKeys: [Key] = []
    @usableFromInline var allValues: [Value] = []

    @inlinable
    public init() {}

    /// The keys in order.
    @inlinable public var keys: [Key] { allKeys }
    /// The values in the order of their keys.
    @inlinable public var values: [Value] { allValues }

    /// The number of pairs.
    @inlinable public var count: Int { allKeys.count }
    @inlinable public var isEmpty: Bool { allKeys.isEmpty }

    /// The value of a key; setting nil removes it.
    @inlinable
    public subscript(key: Key) -> Value? {
        get {
            place(holding: key).map { allValues[$0] }
        }
        set {
            let index = place(of: key)
            if holds(key, at: index) {
                if let newValue {
                    allValues[index] = newValue
                } else {
                    allKeys.remove(at: index)
                    allValues.remove(at: index)
                }
            } else if let newValue {
                insert(key, newValue, at: index)
            }
        }
    }

    /// Changes a value in place.
    ///
    /// - Returns: what `body` returns; nil when the key is not there, and `body` is not called.
    @discardableResult
    @inlinable
    public mutating func update<Result>(
        _ key: Key, _ body: (inout Value) -> Result
    ) -> Result? {
        guard let index = place(holding: key) else { return nil }
        return body(&allValues[index])
    }

    /// Changes the value in place. Inserts `initial` first if there is none.
    @inlinable
    public mutating func update<Result>(
        _ key: Key, default initial: @autoclosure () -> Value, _ body: (inout Value) -> Result
    ) -> Result {
        let index = place(of: key)
        if !holds(key, at: index) { insert(key, initial(), at: index) }
        return body(&allValues[index])
    }

    /// The same for keys that come in order, so that the next key is usually found at once.
    ///
    /// - Parameter next: the index to try first; afterwards the index after the key.
    @inlinable
    public mutating func update<Result>(
        _ key: Key, next: inout Int, default initial: @autoclosure () -> Value,
        _ body: (inout Value) -> Result
    ) -> Result {
        let index = holds(key, at: next) ? next : place(of: key)
        if !holds(key, at: index) { insert(key, initial(), at: index) }
        next = index + 1
        return body(&allValues[index])
    }

    /// Changes all values in place.
    @inlinable
    public mutating func updateAll(_ body: (inout Value) -> Void) {
        for index in allValues.indices { body(&allValues[index]) }
    }

    /// Removes all pairs, and keeps their memory for the next ones.
    @inlinable
    public mutating func removeAllKeepingCapacity() {
        allKeys.removeAll(keepingCapacity: true)
        allValues.removeAll(keepingCapacity: true)
    }

    /// Appends a pair whose key is greater than all others.
    ///
    /// - Returns: false without a change if the key is not greater than the last one.
    @inlinable
    public mutating func append(_ key: Key, _ value: Value) -> Bool {
        if let last = allKeys.last, !(last < key) { return false }
        allKeys.append(key)
        allValues.append(value)
        return true
    }

    /// Reads a value in place.
    ///
    /// - Returns: what `body` returns; nil when the key is not there, and `body` is not called.
    @inlinable @inline(__always)
    public func look<Result>(_ key: Key, _ body: (borrowing Value) -> Result) -> Result? {
        guard let index = place(holding: key) else { return nil }
        return body(allValues.span[index])
    }

    /// Reads the value at an index in place.
    @inlinable @inline(__always)
    public func look<Result>(at index: Int, _ body: (borrowing Value) -> Result) -> Result {
        body(allValues.span[index])
    }

    /// Whether a value matches. Values are read in place.
    @inlinable @inline(__always)
    public func hasValue(_ isWanted: (borrowing Value) -> Bool) -> Bool {
        let all = allValues.span
        for index in all.indices where isWanted(all[index]) { return true }
        return false
    }

    /// Reads all values in place, in key order.
    @inlinable @inline(__always)
    public func eachValue(_ body: (borrowing Value) -> Void) {
        let all = allValues.span
        for index in all.indices { body(all[index]) }
    }

    /// The index of a key; nil if it does not exist.
    @inlinable
    public func place(holding key: Key) -> Int? {
        let keys = allKeys.span
        if keys.count > 16 {
            let index = place(of: key)
            return holds(key, at: index) ? index : nil
        }
        // Most maps are small.
        for index in keys.indices where keys[index] == key { return index }
        return nil
    }

    /// The same for keys that come in order, as in `update`.
    @inlinable
    public func place(holding key: Key, next: inout Int) -> Int? {
        let index = holds(key, at: next) ? next : place(of: key)
        guard holds(key, at: index) else { return nil }
        next = index + 1
        return index
    }

    @inlinable
    mutating func insert(_ key: Key, _ value: Value, at index: Int) {
        allKeys.insert(key, at: index)
        allValues.insert(value, at: index)
    }

    /// The index of the first key that is not less than this one.
    @inlinable
    package func place(of key: Key) -> Int {
        let keys = allKeys.span
        var (low, high) = (0, keys.count)
        while low < high {
            let middle = (low + high) / 2
            if keys[middle] < key { low = middle + 1 } else { high = middle }
        }
        return low
    }

    @inlinable
    func holds(_ key: Key, at index: Int) -> Bool {
        let keys = allKeys.span
        return index < keys.count && keys[index] == key
    }
}

extension SortedMap: Sequence {
    @inlinable
    public func makeIterator() -> SortedMapIterator<Key, Value> {
        SortedMapIterator(map: self)
    }

    @inlinable public var underestimatedCount: Int { count }
}

/// Iterates in key order.
public struct SortedMapIterator<Key: Comparable & Sendable, Value: Sendable>: IteratorProtocol {
    @usableFromInline let map: SortedMap<Key, Value>
    @usableFromInline var index = 0

    @inlinable
    init(map: SortedMap<Key, Value>) { self.map = map }

    @inlinable
    public mutating func next() -> (key: Key, value: Value)? {
        guard index < map.count else { return nil }
        defer { index += 1 }
        return (map.allKeys[index], map.allValues[index])
    }
}

extension SortedMap: Equatable where Value: Equatable {
    @inlinable
    public static func == (left: Self, right: Self) -> Bool {
        left.allKeys == right.allKeys && left.allValues == right.allValues
    }
}

extension SortedMap: Hashable where Key: Hashable, Value: Hashable {
    @inlinable
    public func hash(into hasher: inout Hasher) {
        hasher.combine(allKeys)
        hasher.combine(allValues)
    }
}
