package import MusterValues

/// A set of names in their order. Adding and removing one costs about the same in a set of any size.
package struct SortedNames: Sendable {
    package private(set) var count = 0
    /// None is empty, and each has only names after those of the one before it.
    private var pages: [[NodeID]] = []

    private static let pageMax = 128

    package init() {}

    package var isEmpty: Bool { count == 0 }

    /// Adds or removes a name.
    package mutating func set(_ name: NodeID, isIncluded: Bool) {
        guard !pages.isEmpty else {
            if isIncluded { (pages, count) = ([[name]], 1) }
            return
        }
        let page = Self.firstPlace(below: pages.count - 1) { pages[$0 + 1][0] > name }
        let place = Self.firstPlace(below: pages[page].count) { pages[page][$0] >= name }
        let isThere = place < pages[page].count && pages[page][place] == name
        if isThere == isIncluded { return }
        if isIncluded { insert(name, at: place, of: page) } else { remove(at: place, of: page) }
    }

    private mutating func insert(_ name: NodeID, at place: Int, of page: Int) {
        count += 1
        pages[page].insert(name, at: place)
        guard pages[page].count == Self.pageMax else { return }
        pages.insert(Array(pages[page].suffix(Self.pageMax / 2)), at: page + 1)
        pages[page] = Array(pages[page].prefix(Self.pageMax / 2))
    }

    private mutating func remove(at place: Int, of page: Int) {
        count -= 1
        pages[page].remove(at: place)
        if pages[page].isEmpty { pages.remove(at: page) }
    }

    /// Binary search; `end` if the condition holds nowhere.
    private static func firstPlace(below end: Int, where isReached: (Int) -> Bool) -> Int {
        var (low, high) = (0, end)
        while low < high {
            let middle = (low + high) / 2
            if isReached(middle) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}

extension SortedNames: Sequence, Equatable {
    package func makeIterator() -> FlattenSequence<[[NodeID]]>.Iterator {
        pages.joined().makeIterator()
    }

    package static func == (left: Self, right: Self) -> Bool { left.elementsEqual(right) }
}
