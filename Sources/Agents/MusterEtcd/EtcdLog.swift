internal import MusterAgent

/// A folder with etcd's write-ahead log.
///
/// Each segment begins with the ids of the member and its cluster. The server writes them once, when
/// it creates its data. They therefore prove whose data this is, whatever a URL or a name says. A
/// running server locks its last segment, which tells its data from a copy.
struct EtcdLog: Hashable, Sendable {
    let segments: [String]
    /// Nil if the segment does not name it.
    let owner: Owner?
    let hasEntries: Bool
    let isInUse: Bool

    struct Owner: Hashable, Sendable {
        var cluster: UInt64
        var member: UInt64
    }

    private static let headLength = 64 * 1024

    /// Nil if the folder has no segment that the agent can read.
    init?(in folder: String) {
        // What cannot be read proves nothing.
        segments = ((try? LocalFile.names(in: folder)) ?? []).filter(Self.isSegment)
        guard let last = segments.last,
            let head = try? LocalFile.read(folder + "/" + last, first: Self.headLength)
        else { return nil }
        let segment = Segment(head)
        owner = segment.owner
        hasEntries = segments.count > 1 || segment.hasEntries
        isInUse = LocalFile.isLocked(folder + "/" + last)
    }

    /// A name has the number of the segment and of its first entry, each with 16 hex digits.
    private static func isSegment(_ name: String) -> Bool {
        let numbers = name.dropLast(4).split(separator: "-")
        return name.hasSuffix(".wal") && numbers.count == 2
            && numbers.allSatisfy { $0.count == 16 && $0.allSatisfy(\.isHexDigit) }
    }
}

extension EtcdLog {
    /// The beginning of a segment of the log.
    ///
    /// A record has a length of 8 bytes, whose highest byte is for the padding, and a message with
    /// the type (field 1) and the data (field 3). The data of type 1 is a message with the ids of the
    /// member and the cluster. Type 2 is an entry of the Raft log.
    private struct Segment {
        var owner: Owner?
        /// True also if the end was not reached.
        var hasEntries = true

        init(_ bytes: [UInt8]) {
            var rest = bytes[...]
            while rest.count >= 8 {
                let length = rest.prefix(7).reversed().reduce(0) { $0 << 8 | Int($1) }
                let padding = Int(rest[rest.startIndex + 7] & 7)
                rest = rest.dropFirst(8)
                if length == 0 {
                    hasEntries = false
                    return
                }
                guard length <= rest.count, let record = ProtocolFields(rest.prefix(length)) else {
                    return
                }
                switch record.numbers[1] {
                case 1:
                    if let data = record.texts[3].flatMap(ProtocolFields.init),
                        let member = data.numbers[1], let cluster = data.numbers[2]
                    {
                        owner = Owner(cluster: cluster, member: member)
                    }
                case 2: return
                default: break
                }
                rest = rest.dropFirst(length + padding)
            }
            hasEntries = bytes.count == EtcdLog.headLength
        }
    }
}

/// The fields of a protocol buffers message that are numbers or bytes.
private struct ProtocolFields {
    var numbers: [UInt64: UInt64] = [:]
    var texts: [UInt64: ArraySlice<UInt8>] = [:]

    /// nil if the bytes are no such message.
    init?(_ bytes: ArraySlice<UInt8>) {
        var rest = bytes
        while !rest.isEmpty {
            guard let key = Self.number(&rest), let value = Self.number(&rest) else { return nil }
            switch key & 7 {
            case 0: numbers[key >> 3] = value
            case 2:
                guard value <= rest.count else { return nil }
                texts[key >> 3] = rest.prefix(Int(value))
                rest = rest.dropFirst(Int(value))
            default: return nil
            }
        }
    }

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
