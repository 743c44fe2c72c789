// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// The name of a cluster, a node, a group or a request.
///
/// Names are equal, hashed and ordered by their UTF-8 bytes, never as `String`: Swift compares text
/// canonically, so that "é" in two normal forms would be one name with two journal chains.
///
/// Public and inlinable for the same reason as `SortedMap`.
public protocol Name: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The name as it came.
    var text: String { get }

    /// The first eight bytes, big-endian, padded with zeros. They decide most comparisons.
    var prefix: UInt64 { get }

    /// A name that is known to be valid, with its `prefix`.
    init(unchecked text: String, prefix: UInt64)
}

extension Name {
    /// A name that is known to be valid, for instance because it was read from the journal.
    @inlinable
    public init(unchecked text: String) {
        self.init(unchecked: text, prefix: NameOrder.prefix(of: text))
    }

    /// A name from outside.
    ///
    /// - Throws: `NameError`, which says what is wrong with the text and where.
    package init(_ text: String) throws(NameError) {
        try NameError.check(text)
        self.init(unchecked: text)
    }

    @inlinable
    public static func == (left: Self, right: Self) -> Bool {
        left.prefix == right.prefix && NameOrder.restIsEqual(left.text, right.text)
    }

    @inlinable
    public static func < (left: Self, right: Self) -> Bool {
        left.prefix == right.prefix
            ? NameOrder.restIsLess(left.text, right.text) : left.prefix < right.prefix
    }

    @inlinable
    public func hash(into hasher: inout Hasher) {
        hasher.combine(prefix)
        let bytes = text.utf8.span
        hasher.combine(bytes.count)
        if bytes.count <= 8 { return }
        // Eight bytes at a time, because each call has a cost.
        var word: UInt64 = 0
        for index in 8..<bytes.count {
            word = word << 8 | UInt64(bytes[index])
            if index % 8 == 7 { hasher.combine(word) }
        }
        if bytes.count % 8 != 0 { hasher.combine(word) }
    }

    public var description: String { text }
}

/// Comparison of texts by their UTF-8 bytes.
public enum NameOrder {
    /// Whether both texts have the same bytes.
    @inlinable
    public static func areEqual(_ left: String, _ right: String) -> Bool {
        let (a, b) = (left.utf8.span, right.utf8.span)
        if a.count != b.count { return false }
        for index in a.indices where a[index] != b[index] { return false }
        return true
    }

    /// Whether two texts whose first eight bytes are equal are equal.
    @inlinable
    static func restIsEqual(_ left: String, _ right: String) -> Bool {
        let count = left.utf8.count
        return count == right.utf8.count && (count <= 8 || compareRest(left, right) == 0)
    }

    /// The order of two texts whose first eight bytes are equal.
    @inlinable
    static func restIsLess(_ left: String, _ right: String) -> Bool {
        let (leftCount, rightCount) = (left.utf8.count, right.utf8.count)
        // The shorter one is the beginning of the other.
        if leftCount <= 8 || rightCount <= 8 { return leftCount < rightCount }
        return compareRest(left, right) < 0
    }

    /// Compares two texts of more than eight bytes from the ninth on. Negative: `left` comes first.
    @inlinable
    static func compareRest(_ left: String, _ right: String) -> Int {
        let (a, b) = (left.utf8.span, right.utf8.span)
        for index in 8..<min(a.count, b.count) where a[index] != b[index] {
            return Int(a[index]) - Int(b[index])
        }
        return a.count - b.count
    }

    /// Eight bytes, big-endian, zeros after the end.
    @inlinable
    static func prefix(of text: String, from start: Int = 0) -> UInt64 {
        let bytes = text.utf8.span
        var result: UInt64 = 0
        for index in start..<start + 8 {
            result = result << 8 | (index < bytes.count ? UInt64(bytes[index]) : 0)
        }
        return result
    }

    /// Whether the bytes of `left` come before those of `right`.
    @inlinable
    public static func isLess(_ left: String, _ right: String) -> Bool {
        let (a, b) = (left.utf8.span, right.utf8.span)
        for index in 0..<min(a.count, b.count) where a[index] != b[index] {
            return a[index] < b[index]
        }
        return a.count < b.count
    }
}

/// The id of a cluster, the unit of consistency: one journal chain, one partition.
public struct ClusterID: Name {
    public let text: String
    public let prefix: UInt64

    @inlinable
    public init(unchecked text: String, prefix: UInt64) {
        self.text = text
        self.prefix = prefix
    }
}

/// The id of a node within its cluster.
public struct NodeID: Name {
    public let text: String
    public let prefix: UInt64

    @inlinable
    public init(unchecked text: String, prefix: UInt64) {
        self.text = text
        self.prefix = prefix
    }
}

/// The id of a group (a shard, one Raft group) within its cluster.
public struct GroupID: Name {
    public let text: String
    public let prefix: UInt64
    /// The next eight bytes. A cluster has thousands of groups, whose names often begin alike.
    @usableFromInline let middle: UInt64

    @inlinable
    public init(unchecked text: String, prefix: UInt64) {
        self.text = text
        self.prefix = prefix
        middle = text.utf8.count > 8 ? NameOrder.prefix(of: text, from: 8) : 0
    }

    @inlinable
    public static func == (left: Self, right: Self) -> Bool {
        guard left.prefix == right.prefix, left.middle == right.middle else { return false }
        let count = left.text.utf8.count
        return count == right.text.utf8.count
            && (count <= 16 || NameOrder.compareRest(left.text, right.text) == 0)
    }

    @inlinable
    public static func < (left: Self, right: Self) -> Bool {
        if left.prefix != right.prefix { return left.prefix < right.prefix }
        if left.middle != right.middle { return left.middle < right.middle }
        let (leftCount, rightCount) = (left.text.utf8.count, right.text.utf8.count)
        return min(leftCount, rightCount) <= 16
            ? leftCount < rightCount : NameOrder.compareRest(left.text, right.text) < 0
    }
}

/// The id of an operator's request, unique within its cluster.
public struct RequestID: Name {
    public let text: String
    public let prefix: UInt64

    @inlinable
    public init(unchecked text: String, prefix: UInt64) {
        self.text = text
        self.prefix = prefix
    }
}

/// The operator or program that asks, for the audit.
public struct Principal: Name {
    public let text: String
    public let prefix: UInt64

    @inlinable
    public init(unchecked text: String, prefix: UInt64) {
        self.text = text
        self.prefix = prefix
    }
}

/// What a node calls its running process, such as the id of a pod. No other process has that name.
public struct ProcessName: Name {
    public let text: String
    public let prefix: UInt64

    @inlinable
    public init(unchecked text: String, prefix: UInt64) {
        self.text = text
        self.prefix = prefix
    }
}

/// Tells a group from earlier and later groups with the same name. Incarnations have no order.
public struct GroupIncarnation: Name {
    public let text: String
    public let prefix: UInt64

    @inlinable
    public init(unchecked text: String, prefix: UInt64) {
        self.text = text
        self.prefix = prefix
    }
}
