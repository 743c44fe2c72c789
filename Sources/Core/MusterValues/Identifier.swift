// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// 128 random bits: a store's or a boot's identity, written as 32 lower-case hex digits.
public struct Identifier: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let high: UInt64
    public let low: UInt64

    @inlinable public init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// The identity of an unknown disk or process.
    package static let unknown = Identifier(high: 0, low: 0)

    /// The identifier of 32 hex digits in lower case; nil for any other text.
    public init?(hex text: String) {
        guard text.utf8.count == 32, let high = UInt64(text.prefix(16), radix: 16),
            let low = UInt64(text.dropFirst(16), radix: 16)
        else { return nil }
        self.init(high: high, low: low)
        // The number alone would also allow a sign and upper case.
        guard NameOrder.areEqual(description, text) else { return nil }
    }

    @inlinable public static func < (left: Self, right: Self) -> Bool {
        left.high == right.high ? left.low < right.low : left.high < right.high
    }

    public var description: String { Hash.hex(high) + Hash.hex(low) }
}

/// A store: the identity of one data directory.
public typealias StoreID = Identifier
/// A boot: the identity of one process.
public typealias BootID = Identifier

/// A SHA-256 hash, written as 64 lower-case hex digits.
public struct Hash: Hashable, Sendable, CustomStringConvertible {
    /// The 32 bytes as four big-endian words.
    public let words: (UInt64, UInt64, UInt64, UInt64)

    @inlinable public init(words: (UInt64, UInt64, UInt64, UInt64)) { self.words = words }

    public static let zero = Hash(words: (0, 0, 0, 0))

    /// The hash of 64 hex digits in lower case; nil for any other text.
    public init?(hex text: String) {
        guard let first = Identifier(hex: String(text.prefix(32))),
            let second = Identifier(hex: String(text.dropFirst(32)))
        else { return nil }
        words = (first.high, first.low, second.high, second.low)
    }

    @inlinable public static func == (left: Self, right: Self) -> Bool {
        left.words.0 == right.words.0 && left.words.1 == right.words.1
            && left.words.2 == right.words.2 && left.words.3 == right.words.3
    }

    @inlinable public func hash(into hasher: inout Hasher) {
        hasher.combine(words.0)
        hasher.combine(words.1)
    }

    public var description: String {
        Hash.hex(words.0) + Hash.hex(words.1) + Hash.hex(words.2) + Hash.hex(words.3)
    }

    /// A word as 16 hex digits.
    public static func hex(_ word: UInt64) -> String {
        String(unsafeUninitializedCapacity: 16) { digits in
            for index in 0..<16 {
                let digit = UInt8(truncatingIfNeeded: word >> UInt64(60 - 4 * index)) & 15
                digits[index] = digit < 10 ? 0x30 + digit : 0x61 - 10 + digit
            }
            return 16
        }
    }
}
