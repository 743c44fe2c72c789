package import MusterValues

/// The start of a journal record. It alone determines whether the record is accepted.
///
/// A value is a candidate if it starts with a match of this regular expression over bytes:
///
///     \{"cluster":"((?:[^"\\]|\\["\\])+)","seq":"([1-9][0-9]*)","previous":"([0-9a-f]{64})","decision":
///
/// The first group, unescaped, must be valid UTF-8 of at most 255 bytes. The candidate is accepted
/// if this prefix has exactly the bytes that the reader computes from its head. The JSON reader is
/// not used, so that different JSON readers cannot disagree. Each envelope has only one text, so
/// comparing the three fields is enough.
///
/// A record of format 2 holds several decisions, of which `seq` names the first. Its prefix continues with
/// the number of the last one, which the next record has to follow:
///
///     \{"format":"2","last":"([1-9][0-9]*)",
package struct JournalEnvelope: Hashable, Sendable {
    package var cluster: ClusterID
    package var sequence: SequenceNumber
    package var previous: Hash
    /// The number of the last decision in the record.
    package var last: SequenceNumber { lastOfBatch ?? sequence }
    /// Nil unless the record has format 2.
    package var lastOfBatch: SequenceNumber?

    package init(cluster: ClusterID, sequence: SequenceNumber, previous: Hash) {
        self.cluster = cluster
        self.sequence = sequence
        self.previous = previous
    }

    /// The envelope of the record that extends a head.
    package init(extending head: Head, of cluster: ClusterID) {
        self.init(cluster: cluster, sequence: head.sequence.next, previous: head.hash)
    }

    /// The envelope of a value; nil if the value is no candidate or its `seq` exceeds 64 bits.
    @inline(__always)
    package init?(of value: UnsafeRawBufferPointer) {
        var scanner = Scanner(bytes: value)
        guard scanner.take(#"{"cluster":""#), let cluster = scanner.name(),
            scanner.take(#"","seq":""#), let sequence = scanner.number(),
            scanner.take(#"","previous":""#), let previous = scanner.hash(),
            scanner.take(#"","decision":"#)
        else { return nil }
        self.init(cluster: cluster, sequence: sequence, previous: previous)
        if scanner.take(#"{"format":"2","last":""#), let last = scanner.number(), last >= sequence,
            scanner.take(#"","#)
        {
            lastOfBatch = last
        }
    }

    package init?(of value: [UInt8]) {
        guard let envelope = value.borrow({ JournalEnvelope(of: $0) }) else { return nil }
        self = envelope
    }

    /// Whether the record is the next one of the chain.
    @inline(__always)
    package func extends(_ head: Head) -> Bool {
        sequence.value > 0 && sequence.value - 1 == head.sequence.value && previous == head.hash
    }

    /// The bytes of the prefix.
    package var prefix: [UInt8] {
        var name: [UInt8] = []
        for byte in cluster.text.utf8 {
            if "\"" ~= byte || "\\" ~= byte { name.append(UInt8(ascii: "\\")) }
            name.append(byte)
        }
        let rest = #"","seq":"\#(sequence)","previous":"\#(previous)","decision":"#
        return Array(#"{"cluster":""#.utf8) + name + Array(rest.utf8)
    }
}

extension JournalEnvelope {
    /// A place in the value. Owner of the bytes: the caller of `init(of:)`, for its time.
    private struct Scanner {
        let bytes: UnsafeRawBufferPointer
        var place = 0

        /// Skips a literal.
        ///
        /// - Returns: false if the value has something else here.
        @inline(__always)
        mutating func take(_ literal: StaticString) -> Bool {
            guard let text = text(literal.utf8CodeUnitCount), text == literal else { return false }
            place += text.count
            return true
        }

        @inline(__always)
        private func text(_ count: Int) -> JSONText? {
            guard bytes.count - place >= count, let base = bytes.baseAddress else { return nil }
            return JSONText(start: (base + place).assumingMemoryBound(to: UInt8.self), count: count)
        }

        /// The name up to its quote, unescaped; nil if it is empty, too long or not UTF-8.
        @inline(__always)
        mutating func name() -> ClusterID? {
            let start = place
            var escapes = 0
            var all: UInt8 = 0
            while place < bytes.count, !("\"" ~= bytes[place]) {
                all |= bytes[place]
                if "\\" ~= bytes[place] {
                    place += 1
                    guard place < bytes.count, "\"" ~= bytes[place] || "\\" ~= bytes[place] else {
                        return nil
                    }
                    escapes += 1
                }
                place += 1
            }
            let count = place - start - escapes
            guard place < bytes.count, count > 0, count <= NameError.bytesMax else { return nil }
            let raw = UnsafeRawBufferPointer(rebasing: bytes[start..<place])
            if escapes == 0, all < 0x80 {
                return ClusterID(unchecked: String(decoding: raw, as: UTF8.self))
            }
            return String(validating: Self.unescaped(raw), as: UTF8.self)
                .map(ClusterID.init(unchecked:))
        }

        private static func unescaped(_ raw: UnsafeRawBufferPointer) -> [UInt8] {
            var result: [UInt8] = []
            var place = 0
            while place < raw.count {
                if "\\" ~= raw[place] { place += 1 }
                result.append(raw[place])
                place += 1
            }
            return result
        }

        @inline(__always)
        mutating func number() -> SequenceNumber? {
            var number: UInt64 = 0
            let start = place
            while place < bytes.count, 0x30...0x39 ~= bytes[place] {
                let (tens, overflowed) = number.multipliedReportingOverflow(by: 10)
                let (sum, carried) = tens.addingReportingOverflow(UInt64(bytes[place] - 0x30))
                if overflowed || carried { return nil }
                number = sum
                place += 1
            }
            guard place > start, !("0" ~= bytes[start]) else { return nil }
            return SequenceNumber(number)
        }

        @inline(__always)
        mutating func hash() -> Hash? {
            guard let hash = text(64)?.hash else { return nil }
            place += 64
            return hash
        }
    }
}

extension JournalEnvelope {
    /// The maximum size of a new record. With 112 KiB for the key and the headers, it fits into
    /// every log. Stored records may have up to 8 MiB.
    package static let recordBytesMax = (8 << 20) - (128 << 10)

    /// The record for the log. Its key and its headers are for people and tools. Muster does not read them.
    ///
    /// - Parameter hash: the hash of `value`.
    package func outgoing(value: [UInt8], hash: Hash, correlation: String) -> OutgoingRecord {
        let key = Array(cluster.text.utf8)
        return OutgoingRecord(
            .decision, id: Self.reference(cluster, sequence, prefix: hash.words.0),
            cluster: cluster,
            subject: key, correlation: correlation, key: key, value: value)
    }

    /// Names a decision in CloudEvents: CLUSTER/SEQ:PREFIX.
    package static func reference(_ cluster: ClusterID, _ sequence: SequenceNumber, prefix: UInt64)
        -> [UInt8]
    {
        ByteWriter.bytes(capacity: 64) { out in
            out.text(cluster.text)
            out.character("/")
            out.digits(sequence.value)
            out.character(":")
            out.hex(prefix)
        }
    }
}

extension JournalEnvelope {
    /// Visits the first fields of a record.
    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The cluster. Only \" and \\ are escaped.")
        try field("seq", &sequence, "The number in the cluster's chain; the first is 1.")
        try field(
            "previous", &previous,
            "The hash of the previous record; for the first one, the hash of the partition's header."
        )
    }
}
