/// The fields of a protocol buffers message that are numbers or bytes.
struct ProtocolFields {
    var numbers: [UInt64: UInt64] = [:]
    /// All values of each number field, for repeated fields.
    var repeated: [UInt64: [UInt64]] = [:]
    var texts: [UInt64: ArraySlice<UInt8>] = [:]

    /// nil if the bytes are no such message.
    init?(_ bytes: ArraySlice<UInt8>) {
        var rest = bytes
        while !rest.isEmpty {
            guard let key = Self.number(&rest), let value = Self.number(&rest) else { return nil }
            switch key & 7 {
            case 0:
                numbers[key >> 3] = value
                repeated[key >> 3, default: []].append(value)
            case 2:
                guard value <= rest.count else { return nil }
                texts[key >> 3] = rest.prefix(Int(value))
                rest = rest.dropFirst(Int(value))
            default: return nil
            }
        }
    }

    /// The message in a field; nil if there is none.
    func message(_ field: UInt64) -> ProtocolFields? { texts[field].flatMap(ProtocolFields.init) }

    /// Takes a number with seven bits in each byte, the lowest first.
    private static func number(_ rest: inout ArraySlice<UInt8>) -> UInt64? {
        var value: UInt64 = 0
        for shift in stride(from: 0, to: 64, by: 7) {
            guard let byte = rest.popFirst() else { return nil }
            value |= UInt64(byte & 0x7F) << UInt64(shift)
            if byte < 0x80 { return value }
        }
        return nil
    }
}
