import MusterCore
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Heartbeats and reports in their usual form. A fast path reads them without a copy of the
/// headers. It gives the same result as the normal path.
struct PlainHeadersTests {
    private static let signs = GoldenMessages.inputs.map(\.message).filter {
        $0.topic == .heartbeats
    }

    private func plain(_ headers: [Header], _ value: [UInt8]?, key: Int = 7) -> InputMessage? {
        var plain = PlainHeaders()
        for header in headers {
            header.name.withUnsafeBytes { name in
                guard let value = header.value else { return plain.note(name, nil) }
                value.withUnsafeBytes { plain.note(name, $0) }
            }
        }
        guard let value else {
            return InputReader().signOfLife(plain, keyBytes: key, value: nil)
        }
        return value.withUnsafeBytes {
            InputReader().signOfLife(plain, keyBytes: key, value: $0)
        }
    }

    /// The message according to the normal path; nil if it is refused.
    private func copied(_ headers: [Header], _ value: [UInt8]?, key: Int = 7) -> InputMessage? {
        try? InputReader().read(
            .heartbeats, key: [UInt8](repeating: 0x6B, count: key), headers: headers, value: value
        ).message
    }

    @Test(arguments: signs.indices)
    func `a heartbeat or report of Muster is read by the fast path`(_ index: Int) throws {
        let record = Self.signs[index].outgoing(GoldenMessages.origin)
        #expect(plain(record.headers, record.value) == Self.signs[index])
        #expect(plain(record.headers, nil) == nil)
        // With the frame of a schema registry and an unknown header.
        let framed = [0, 0, 0, 0, 9] + (record.value ?? [])
        let more = record.headers + [Header(name: Array("traceid".utf8), value: [0xFF])]
        #expect(plain(more, framed) == Self.signs[index])
    }

    /// The fast path does not check the whole document first. Each object is checked when it is
    /// read. `CommonInputTests` has the answer of the normal path.
    @Test(arguments: signs.indices)
    func `an unknown or duplicate member in any object is left to the normal path`(
        _ index: Int
    ) throws {
        let record = Self.signs[index].outgoing(GoldenMessages.origin)
        let value = try #require(record.value)
        let objects = value.indices.filter { value[$0] == UInt8(ascii: "{") }
        try #require(!objects.isEmpty)
        for place in objects {
            let rest = value[(place + 1)...]
            let end = try #require(rest.firstIndex(of: UInt8(ascii: ":")))
            for more in [Array(#""new":{"a":[1]},"#.utf8), Array(rest[...end]) + Array("0,".utf8)] {
                #expect(plain(record.headers, Array(value[...place]) + more + rest) == nil)
            }
        }
    }

    /// Reads more heartbeats than a reader remembers, and all of them again, so that many replace
    /// each other.
    @Test func `a remembered heartbeat is never returned for another one`() {
        let reader = InputReader()
        var (remembered, wrong) = (0, 0)
        for number in (0..<40_000).lazy.flatMap({ [$0, $0] }) + Array(0..<40_000) {
            let identity = NodeIdentity(
                node: NodeID(unchecked: "n\(number % 9)"),
                store: Identifier(high: 7, low: UInt64(number)), start: Incarnation(1))
            let message = InputMessage(
                ClusterID(unchecked: "c\(number / 9)"),
                .heartbeat(Heartbeat(identity: identity, boot: identity.store, copies: [])))
            let record = message.outgoing(GoldenMessages.origin)
            var plain = PlainHeaders()
            for header in record.headers {
                header.name.withUnsafeBytes { name in
                    header.value?.withUnsafeBytes { plain.note(name, $0) }
                }
            }
            let value = record.value ?? []
            let found: InputMessage?
            if let known = value.withUnsafeBytes({ reader.knownHeartbeat($0) }) {
                remembered += 1
                found = InputMessage(known.cluster, .heartbeat(known.heartbeat))
            } else {
                found = value.withUnsafeBytes { reader.signOfLife(plain, keyBytes: 0, value: $0) }
            }
            if found != message { wrong += 1 }
        }
        // Each immediate repetition is remembered.
        #expect(remembered >= 40_000 && wrong == 0)
    }

    @Test func `the fast path refuses requests, and facts that only the topic events may have`() {
        for message in GoldenMessages.inputs.map(\.message) where message.topic != .heartbeats {
            var record = message.outgoing(GoldenMessages.origin)
            if message.type == .groupObserved { continue }
            #expect(plain(record.headers, record.value) == nil)
            record.headers = []
            #expect(plain(record.headers, record.value) == nil)
        }
    }

    @Test func `both paths refuse a record above the size limit`() throws {
        let record = try #require(Self.signs.first).outgoing(GoldenMessages.origin)
        let full = CloudEvent.inputBytesMax
        let size = record.headers.reduce(record.value?.count ?? 0) {
            $0 + $1.name.count + ($1.value?.count ?? 0)
        }
        for key in [full - size, full - size + 1] {
            let found = plain(record.headers, record.value, key: key)
            #expect(found == copied(record.headers, record.value, key: key))
            #expect((found != nil) == (key == full - size))
        }
    }

    /// Makes a random change to the headers.
    private func change(_ headers: inout [Header], _ random: inout SeededGenerator) {
        func number(_ limit: Int) -> Int { Int(random.next() % UInt64(limit)) }
        let odd: [[UInt8]?] = [
            nil, [], [0xC3, 0xA9], [0xFF], [0x09], [0x7F], Array("1.0".utf8), Array("2.0".utf8),
            Array("application/json; charset=utf-8".utf8), Array("Application/JSON".utf8),
            Array("application/cloudevents+json".utf8), Array("2026-01-01T00:00:00Z".utf8),
            Array("2026-13-01T00:00:00Z".utf8), Array("muster.heartbeat.v1".utf8),
            Array("muster.heartbeat.v2".utf8), Array("muster.nodeUp.v1".utf8),
        ]
        let at = number(headers.count)
        switch number(6) {
        case 0: headers.remove(at: at)
        case 1: headers.insert(headers[at], at: number(headers.count))
        case 2: headers[at].value = odd[number(odd.count)]
        case 3: headers[at].name.append(UInt8(ascii: "x"))
        case 4: headers[at].name = [UInt8](headers[at].name.dropLast())
        default: headers.append(Header(name: Array("ce_new".utf8), value: odd[number(odd.count)]))
        }
    }

    @Test(arguments: signs.indices)
    func `the normal path reads the same message as the fast path`(_ index: Int) {
        let record = Self.signs[index].outgoing(GoldenMessages.origin)
        var random = SeededGenerator(seed: UInt64(index) + 1)
        var (read, left, wrong) = (0, 0, 0)
        for _ in 0..<4_000 {
            var headers = record.headers
            for _ in 0...(random.next() % 2) where !headers.isEmpty { change(&headers, &random) }
            guard let found = plain(headers, record.value) else {
                left += 1
                continue
            }
            read += 1
            if found != copied(headers, record.value) { wrong += 1 }
        }
        #expect(read > 200 && left > 200 && wrong == 0)
    }
}
