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

    /// The sizes in the 8 bytes before a record.
    static func frame(at bytes: ArraySlice<UInt8>) -> (length: Int, padding: Int) {
        (
            bytes.prefix(7).reversed().reduce(0) { $0 << 8 | Int($1) },
            Int(bytes[bytes.startIndex + 7] & 7)
        )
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
                let (length, padding) = EtcdLog.frame(at: rest)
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
