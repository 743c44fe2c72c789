/// Waiting inputs or decisions of one cluster, oldest first. Removing items from the front does not
/// move the others, so its cost does not depend on the length.
///
/// Public and inlinable for the same reason as `SortedMap`.
public struct InputQueue<Item: Sendable>: Sendable {
    /// Items before `start` have been removed. Their memory is released when they are half of the
    /// array.
    @usableFromInline var items: [Item] = []
    @usableFromInline var start = 0

    /// An empty queue.
    @inlinable public init() {}

    /// The number of waiting items.
    @inlinable public var count: Int { items.count - start }
    /// Whether no item waits.
    @inlinable public var isEmpty: Bool { count == 0 }
    /// All waiting items, in order.
    @inlinable public var all: ArraySlice<Item> { items[start...] }

    /// A waiting item; the oldest has the index 0.
    @inlinable public subscript(index: Int) -> Item {
        get { items[start + index] }
        set { items[start + index] = newValue }
    }

    /// Adds an item after all others.
    @inlinable public mutating func append(_ item: Item) { items.append(item) }

    /// Inserts items before all waiting ones.
    @inlinable public mutating func prepend(_ earlier: [Item]) {
        items.replaceSubrange(..<start, with: earlier)
        start = 0
    }

    /// Removes the oldest items.
    @inlinable public mutating func removeFirst(_ count: Int) {
        start += count
        if start * 2 < items.count { return }
        items.removeFirst(start)
        start = 0
    }

    /// Removes all items that match.
    @inlinable public mutating func removeAll(where isWanted: (Item) -> Bool) {
        items.removeFirst(start)
        start = 0
        items.removeAll(where: isWanted)
    }
}
