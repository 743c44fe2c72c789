import MusterModel
import MusterWire
import Testing

struct JournalRecordTests {
    private static let records: [[UInt8]] = GoldenMessages.decisions.map {
        JournalRecord(GoldenMessages.envelope, $0.decision).bytes
    }

    @Test(arguments: GoldenMessages.decisions.indices)
    func `a decision is read as it was written`(_ index: Int) throws {
        let decision = GoldenMessages.decisions[index].decision
        let bytes = Self.records[index]
        let read = try JournalRecordReader().decision(of: bytes, withEvent: true)
        #expect(read == decision)
        #expect(JournalRecord(GoldenMessages.envelope, read).bytes == bytes)
    }

    @Test func `the event of a cause is read only on request`() throws {
        let read = try JournalRecordReader().decision(of: Self.records[0])
        guard case .input(_, _, let event) = read.cause else {
            Issue.record("no input")
            return
        }
        #expect(event.isEmpty)
        #expect(read.events == GoldenMessages.decisions[0].decision.events)
    }

    @Test func `a record starts with the prefix of its envelope, which follows from the head`()
        throws
    {
        let envelope = GoldenMessages.envelope
        for bytes in Self.records {
            #expect(bytes.starts(with: envelope.prefix))
            #expect(JournalEnvelope(of: bytes) == envelope)
        }
        let head = Head(sequence: SequenceNumber(1843), hash: envelope.previous)
        #expect(JournalEnvelope(extending: head, of: Sample.cluster) == envelope)
    }

    @Test(arguments: GoldenMessages.decisions.indices)
    func `an unknown member of a decision is refused, except inside the event of its cause`(
        _ index: Int
    ) {
        let bytes = Self.records[index]
        let cause = GoldenMessages.decisions[index].decision.cause
        let inEvent = if case .input = cause { 2 } else { 0 }
        var accepted = 0
        for variant in Mutation.unknownMembers(in: bytes) {
            do {
                _ = try JournalRecordReader().decision(of: variant)
                accepted += 1
            } catch {
                guard case .damaged(let error) = error else {
                    Issue.record("\(error)")
                    continue
                }
                #expect(error.pointer?.hasSuffix("/stranger") == true)
                #expect(error.isUnknown)
            }
        }
        #expect(accepted == inEvent)
    }

    @Test(arguments: [
        (#""type":"nodeReturned""#, #""type":"nodeRetired""#, "/decision/events/0/type"),
        (#""subject":"liveness""#, #""subject":"lively""#, "/decision/cause/timer/subject"),
        (#","node":"n3"}]"#, "}]", "/decision/events/0/node"),
        (#""at":"1700000000000""#, #""at":1.5"#, "/decision/at"),
    ])
    func `invalid content in a known format is reported as damage`(
        _ text: String, _ replacement: String, _ pointer: String
    ) {
        let bytes = String(decoding: Self.records[1], as: UTF8.self)
            .replacing(text, with: replacement)
        #expect { try JournalRecordReader().decision(of: Array(bytes.utf8)) } throws: { error in
            guard case .damaged(let error) = error as? DecisionError else { return false }
            return error.pointer == pointer
        }
    }

    @Test func `a record in an unknown format requires an upgrade`() {
        let bytes = String(decoding: Self.records[1], as: UTF8.self)
            .replacing(#""format":"1""#, with: #""format":"3","new":{}"#)
        #expect(throws: DecisionError.upgrade(format: "3")) {
            try JournalRecordReader().decision(of: Array(bytes.utf8))
        }
    }

    @Test func `a truncated record is reported as damage, and its envelope is readable`() {
        let bytes = Array(Self.records[1].dropLast(3))
        #expect(JournalEnvelope(of: bytes) == GoldenMessages.envelope)
        #expect { try JournalRecordReader().decision(of: bytes) } throws: { error in
            guard case .damaged(let error) = error as? DecisionError else { return false }
            return error.offset != nil
        }
    }

    @Test func `a decision has the same bytes when it is written with a small capacity`() {
        for (index, bytes) in Self.records.enumerated() {
            let record = JournalRecord(
                GoldenMessages.envelope, GoldenMessages.decisions[index].decision)
            #expect(record.json(capacity: 1) == bytes)
        }
    }

    @Test func `a header is read as it was written`() throws {
        let header = GoldenMessages.header
        #expect(JournalHeader.begins(header.bytes))
        #expect(try JournalHeader(header.bytes, reader: JSONReader()) == header)
        #expect(!JournalHeader.begins(Self.records[0]))
    }

    @Test(arguments: [
        (#""format":"1""#, #""format":"2""#), ("murmur2", "crc32"), ("sha256", "sha1"),
        (#""partitions":"12""#, #""partitions":"0""#), (#""hash""#, #""salt""#),
    ])
    func `an invalid or unsupported header is refused`(_ text: String, _ replacement: String) {
        let bytes = String(decoding: GoldenMessages.header.bytes, as: UTF8.self)
            .replacing(text, with: replacement)
        #expect(throws: JSONReadError.self) {
            try JournalHeader(Array(bytes.utf8), reader: JSONReader())
        }
    }
}

struct JournalEnvelopeTests {
    private static let previous = String(repeating: "0a", count: 32)

    private func envelope(
        cluster: String = "c", seq: String = "1", previous: String = Self.previous
    ) -> JournalEnvelope? {
        JournalEnvelope(
            of: Array(
                #"{"cluster":"\#(cluster)","seq":"\#(seq)","previous":"\#(previous)","decision":"#
                    .utf8))
    }

    @Test(arguments: ["c", #"or\"de\\rs"#, "é", "e\u{301}", " ", "\u{202E}", "a\tb", "a/b"])
    func `a cluster name is read with escaped quotes and backslashes`(_ name: String) throws {
        let read = try #require(envelope(cluster: name))
        let text = name.replacing(#"\""#, with: "\"").replacing(#"\\"#, with: #"\"#)
        #expect(Array(read.cluster.text.utf8) == Array(text.utf8))
        #expect(
            String(decoding: read.prefix, as: UTF8.self)
                == #"{"cluster":"\#(name)","seq":"1","previous":"\#(Self.previous)","decision":"#)
    }

    @Test(arguments: ["", #"a\nb"#, #"\u0061"#, #"a""#, #"a\"#])
    func `a value with an invalid cluster name has no envelope`(_ name: String) {
        #expect(envelope(cluster: name) == nil)
    }

    @Test func `a cluster name has at most 255 bytes, not counting escapes`() {
        #expect(envelope(cluster: String(repeating: "\\\"", count: 255)) != nil)
        #expect(envelope(cluster: String(repeating: "\\\"", count: 256)) == nil)
        #expect(envelope(cluster: String(repeating: "x", count: 256)) == nil)
    }

    @Test func `a value with invalid UTF-8 in the cluster name has no envelope`() {
        let text = #"{"cluster":"?","seq":"1","previous":"\#(Self.previous)","decision":"#
        for bytes: [UInt8] in [[0xFF], [0xC0, 0xAF], [0xED, 0xA0, 0x80]] {
            let value = Array(text.utf8).split(separator: UInt8(ascii: "?"))
                .joined(separator: bytes)
            #expect(JournalEnvelope(of: Array(value)) == nil)
        }
    }

    @Test(arguments: ["0", "01", "", "-1", "1.0", "x", "18446744073709551616"])
    func `a value with an invalid sequence number has no envelope`(_ seq: String) {
        #expect(envelope(seq: seq) == nil)
    }

    @Test(arguments: [
        String(repeating: "0A", count: 32), "", String(repeating: "0", count: 63), previous + "0",
    ])
    func `a value with an invalid hash has no envelope`(_ previous: String) {
        #expect(envelope(previous: previous) == nil)
    }

    @Test func `an envelope is read from its prefix, but not from a truncated one`() throws {
        let prefix = GoldenMessages.envelope.prefix
        #expect(JournalEnvelope(of: prefix) == GoldenMessages.envelope)
        for count in prefix.indices {
            #expect(JournalEnvelope(of: Array(prefix.prefix(count))) == nil)
        }
        #expect(JournalEnvelope(of: []) == nil)
    }

    @Test func `a changed bit gives another envelope or none`() {
        let prefix = GoldenMessages.envelope.prefix
        for index in prefix.indices {
            for bit in 0..<8 {
                var bytes = prefix
                bytes[index] ^= 1 << UInt8(bit)
                #expect(JournalEnvelope(of: bytes) != GoldenMessages.envelope)
            }
        }
    }

    @Test func `only the next sequence number with the right previous hash extends a head`() {
        let envelope = GoldenMessages.envelope
        let head = Head(sequence: SequenceNumber(1843), hash: envelope.previous)
        #expect(envelope.extends(head))
        for other in [1842, 1844, UInt64.max] {
            let head = Head(sequence: SequenceNumber(other), hash: envelope.previous)
            #expect(!envelope.extends(head))
        }
        #expect(!envelope.extends(Head(sequence: head.sequence, hash: Sample.hash(99))))
    }
}
