internal import MusterModel

/// Reads the fields of a Kafka answer. See `RequestWriter` for the form.
struct AnswerBytes {
    private let bytes: [UInt8]
    private var place = 0

    /// More elements are in no answer that Muster asks for.
    private static let countMax = 100_000

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    mutating func number<Value: FixedWidthInteger>() throws(KafkaProblem) -> Value {
        let part = try take(Value.bitWidth / 8)
        return part.reduce(0) { $0 << 8 | Value(truncatingIfNeeded: $1) }
    }

    mutating func bool() throws(KafkaProblem) -> Bool { try take(1).first != 0 }

    /// The length of a text or an array; nil for a missing one.
    mutating func length() throws(KafkaProblem) -> Int? {
        var (value, shift) = (0, 0)
        while true {
            let byte = Int(try take(1).first ?? 0)
            value |= (byte & 0x7F) << shift
            if byte < 0x80 { break }
            shift += 7
            if shift > 28 { throw Self.garbled }
        }
        return value == 0 ? nil : value - 1
    }

    mutating func data() throws(KafkaProblem) -> [UInt8]? {
        guard let count = try length() else { return nil }
        return Array(try take(count))
    }

    mutating func text() throws(KafkaProblem) -> String? {
        try data().map { String(decoding: $0, as: UTF8.self) }
    }

    /// A text with a fixed length field; nil for a missing one.
    mutating func oldText() throws(KafkaProblem) -> String? {
        let count: Int16 = try number()
        return count < 0 ? nil : String(decoding: try take(Int(count)), as: UTF8.self)
    }

    /// The id of a log directory.
    mutating func directory() throws(KafkaProblem) -> StoreID {
        StoreID(high: try number(), low: try number())
    }

    mutating func list<Element>(
        _ read: (inout AnswerBytes) throws(KafkaProblem) -> Element
    ) throws(KafkaProblem) -> [Element] {
        let count = try length() ?? 0
        guard count <= Self.countMax else { throw Self.garbled }
        var found: [Element] = []
        for _ in 0..<count { found.append(try read(&self)) }
        return found
    }

    /// The tagged fields at the end of a structure, with their numbers. Unknown ones are skipped.
    mutating func end(
        _ read: (Int, inout AnswerBytes) throws(KafkaProblem) -> Void = { _, _ in }
    ) throws(KafkaProblem) {
        let count = try length().map { $0 + 1 } ?? 0
        guard count <= Self.countMax else { throw Self.garbled }
        for _ in 0..<count {
            // These numbers are not one too high.
            let tag = try length().map { $0 + 1 } ?? 0
            let size = try length().map { $0 + 1 } ?? 0
            var part = AnswerBytes(Array(try take(size)))
            try read(tag, &part)
        }
    }

    private mutating func take(_ count: Int) throws(KafkaProblem) -> ArraySlice<UInt8> {
        guard count >= 0, count <= bytes.count - place else { throw Self.garbled }
        defer { place += count }
        return bytes[place..<place + count]
    }

    private static let garbled = KafkaProblem.unknown("the answer is no answer of Kafka")
}
