internal import MusterModel

/// Writes the fields of a Kafka request in the "flexible" form: numbers are big-endian, lengths are
/// variable numbers and one too high, and each structure ends with its tagged fields, of which
/// Muster sends none.
struct RequestWriter {
    private(set) var bytes: [UInt8] = []

    mutating func number(_ value: some FixedWidthInteger) {
        for shift in stride(from: value.bitWidth - 8, through: 0, by: -8) {
            bytes.append(UInt8(truncatingIfNeeded: value >> shift))
        }
    }

    mutating func bool(_ value: Bool) { bytes.append(value ? 1 : 0) }

    /// The length of a text or an array; nil for a missing one.
    mutating func length(_ count: Int?) {
        var rest = count.map { $0 + 1 } ?? 0
        while rest > 0x7F {
            bytes.append(UInt8(rest & 0x7F) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(rest))
    }

    mutating func text(_ text: String?) { data(text.map { Array($0.utf8) }) }

    mutating func data(_ data: [UInt8]?) {
        length(data?.count)
        bytes += data ?? []
    }

    /// A text with a fixed length field, as in headers and in requests without the flexible form.
    mutating func oldText(_ text: String) {
        number(Int16(clamping: text.utf8.count))
        bytes += Array(text.utf8).prefix(Int(Int16.max))
    }

    /// The id of a log directory.
    mutating func directory(_ id: StoreID) {
        number(id.high)
        number(id.low)
    }

    /// The end of a structure.
    mutating func end() { length(nil) }
}
