internal import MusterModel

/// Reads the numbers of a backup file: 64 bits each, the lowest byte first.
struct Words {
    private let bytes: [UInt8]
    private(set) var place: Int

    static let size = 8

    init(_ bytes: [UInt8], from place: Int = 0) {
        self.bytes = bytes
        self.place = place
    }

    /// The next number; 0 beyond the end.
    mutating func next() -> UInt64 {
        defer { place += Self.size }
        guard place + Self.size <= bytes.count else { return 0 }
        return bytes.withUnsafeBytes {
            UInt64(littleEndian: $0.loadUnaligned(fromByteOffset: place, as: UInt64.self))
        }
    }

    mutating func size() -> Int { Int(Int32(clamping: next())) }

    mutating func time() -> Timestamp { Timestamp(milliseconds: Int64(bitPattern: next())) }

    mutating func hash() -> Hash { Hash(words: (next(), next(), next(), next())) }

    /// Passes over some bytes.
    mutating func skip(_ count: Int) -> Range<Int> {
        defer { place += count }
        return place..<place + count
    }

    /// The first number of a frame that `zstd` skips, with so many more bytes.
    static func skippable(_ count: Int) -> UInt64 { 0x184D_2A5B | UInt64(count) << 32 }
}

extension [UInt8] {
    mutating func add(_ word: UInt64) {
        Swift.withUnsafeBytes(of: word.littleEndian) { self += $0 }
    }

    mutating func add(size: Int) { add(UInt64(size)) }

    mutating func add(_ time: Timestamp) { add(UInt64(bitPattern: time.milliseconds)) }

    mutating func add(_ hash: Hash) {
        for word in [hash.words.0, hash.words.1, hash.words.2, hash.words.3] { add(word) }
    }
}
