import MusterCore
import MusterModel
import MusterWire
import Testing

struct InputReaderTests {
    private func read(_ record: OutgoingRecord, value: [UInt8]? = nil) throws
        -> InputReader.Incoming
    {
        try InputReader().read(
            record.topic, key: record.key, headers: record.headers, value: value ?? record.value)
    }

    /// The error for a message with this data; nil if the message is valid.
    private func refusal(
        _ data: String, type: String, on topic: Topic = .events
    ) -> JSONReadError? {
        let event = CloudEvent(id: "1", source: "/x", type: type)
        do {
            _ = try InputReader().read(
                topic, key: nil, headers: event.headers, value: Array(data.utf8))
            return nil
        } catch {
            return error
        }
    }

    @Test(arguments: GoldenMessages.inputs.indices)
    func `an input is read as it was written`(_ index: Int) throws {
        let input = GoldenMessages.inputs[index]
        let record = input.message.outgoing(GoldenMessages.origin)
        let incoming = try read(record)
        #expect(incoming.message == input.message)
        #expect(incoming.correlation == "c-1")
        #expect(incoming.event.causation == "e-0")
        #expect(incoming.message.outgoing(GoldenMessages.origin) == record)
    }

    @Test(arguments: GoldenMessages.inputs.indices)
    func `the journal form of an event is read as the same input`(_ index: Int) throws {
        let record = GoldenMessages.inputs[index].message.outgoing(GoldenMessages.origin)
        let incoming = try read(record)
        let form = incoming.event.structuredForm(value: record.value ?? [])
        let again = try InputReader().read(record.topic, causeEvent: form)
        #expect(again.message == incoming.message)
        #expect(again.correlation == incoming.correlation)
        let structured = CloudEvent(id: "-", source: "-", type: "-", mode: .structured)
        #expect(structured.structuredForm(value: form) == form)
    }

    /// The journal form of an event has one more level of nesting than the data of its record.
    @Test func `an input with the maximum nesting depth is read again from its journal form`()
        throws
    {
        let golden = GoldenMessages.inputs[0].message.outgoing(GoldenMessages.origin)
        func nested(_ depth: Int) -> [UInt8] {
            let inner =
                String(repeating: "[", count: depth - 1) + String(repeating: "]", count: depth - 1)
            return Array("{\"deep\":\(inner),".utf8) + (golden.value ?? []).dropFirst()
        }
        let incoming = try read(golden, value: nested(32))
        let form = incoming.event.structuredForm(value: nested(32))
        let again = try InputReader().read(golden.topic, causeEvent: form)
        #expect(again.message == incoming.message)
        #expect(throws: JSONReadError.self) { try read(golden, value: nested(33)) }
    }

    @Test(arguments: GoldenMessages.inputs.indices)
    func `an unknown member in any object of an input is ignored`(_ index: Int) throws {
        let input = GoldenMessages.inputs[index]
        let record = input.message.outgoing(GoldenMessages.origin)
        let variants = Mutation.unknownMembers(in: record.value ?? [])
        #expect(!variants.isEmpty)
        for variant in variants {
            let incoming = try read(record, value: variant)
            #expect(incoming.message == input.message)
        }
    }

    @Test(arguments: GoldenMessages.inputs.indices)
    func `null is read like a missing member, or refused with its JSON pointer`(_ index: Int) throws
    {
        let record = GoldenMessages.inputs[index].message.outgoing(GoldenMessages.origin)
        let variants = Mutation.nulls(in: record.value ?? [])
        #expect(!variants.isEmpty)
        for variant in variants {
            let text = String(decoding: variant.bytes, as: UTF8.self)
            let without = text.replacing(/,"\w+":null|"\w+":null,?/, with: "")
            // Without a required member, the input is refused too.
            if let expected = try? read(record, value: Array(without.utf8)) {
                #expect(try read(record, value: variant.bytes).message == expected.message)
            } else {
                let error = #expect(throws: JSONReadError.self) {
                    try read(record, value: variant.bytes)
                }
                #expect(
                    error?.pointer == variant.pointer || error?.sentence.contains("null") == false)
            }
        }
    }

    private static let identity =
        #""cluster":"c","node":"n","store":"00000000000000000000000000000000","start":"1""#

    private static let up =
        #""boot":"00000000000000000000000000000000","blank":true,"#
        + #""groupsVersion":0,"groups":[]"#

    @Test(arguments: [
        ("-1", "/start"), ("1.0", "/start"), ("9007199254740993", "/start"),
        (#""-1""#, "/start"), (#""01""#, "/start"), (#""18446744073709551616""#, "/start"),
    ])
    func `an invalid incarnation is refused with its JSON pointer`(
        _ start: String, _ pointer: String
    ) {
        let data = "{\(Self.identity.dropLast(3))\(start)}"
        let error = refusal(data, type: "muster.nodeStopping.v1")
        #expect(error?.pointer == pointer)
        #expect(error?.sentence.hasPrefix("expected a whole number") == true)
    }

    @Test func `an unknown or missing role is refused`() throws {
        let unknown = "{\(Self.identity),\(Self.up),\"role\":\"master\"}"
        let error = try #require(refusal(unknown, type: "muster.nodeUp.v1"))
        #expect(error.pointer == "/role")
        #expect(error.sentence.contains(#"one of "voter", "replica", "readonly""#))
        let missing = "{\(Self.identity),\(Self.up)}"
        #expect(refusal(missing, type: "muster.nodeUp.v1")?.pointer == "/role")
    }

    @Test(arguments: [
        ("", "is empty"), ("a/b", "U+002F"), ("a\u{202E}b", "U+202E"), ("\u{7}", "U+0007"),
        ("\u{E0041}", "U+E0041"), (String(repeating: "é", count: 128), "has 256 bytes"),
    ])
    func `an invalid name of a cluster or group is refused with its JSON pointer`(
        _ name: String, _ problem: String
    ) throws {
        let quoted = String(decoding: name.json(), as: UTF8.self)
        let rest = Self.identity.dropFirst(#""cluster":"c""#.utf8.count)
        let cluster = try #require(
            refusal("{\"cluster\":\(quoted)\(rest)}", type: "muster.nodeStopping.v1"))
        #expect(cluster.pointer == "/cluster")
        #expect(cluster.sentence.contains(problem))
        let group = "{\(Self.identity),\(Self.up),\"role\":\"voter\","
        let data = group.replacing(
            "\"groups\":[]", with: "\"groups\":[{\"group\":\"g\"},{\"group\":\(quoted)}]")
        let error = refusal(data.dropLast() + "}", type: "muster.nodeUp.v1")
        #expect(error?.pointer == "/groups/1/group")
    }

    @Test func `a name of 255 bytes is accepted`() {
        let name = String(repeating: "é", count: 127) + "x"
        let data = Self.identity.replacing("\"c\"", with: "\"\(name)\"")
        #expect(refusal("{\(data)}", type: "muster.nodeStopping.v1") == nil)
    }

    /// A golden input, the name and the pointer of a list in it, and the key of the elements.
    private static let lists = [
        ("nodeUp", "groups", "/groups", "group"), ("nodeGroups", "groups", "/groups", "group"),
        ("groupObserved", "groups", "/groups", "group"),
        ("groupObserved", "members", "/groups/0/view/members", "node"),
        ("heartbeat", "copies", "/copies", "group"),
    ]

    @Test func `lists of groups, members and copies are sorted, and refuse a duplicate`() throws {
        for (name, list, pointer, key) in Self.lists {
            let input = try #require(GoldenMessages.inputs.first { $0.name == name })
            let record = input.message.outgoing(GoldenMessages.origin)
            let text = String(decoding: record.value ?? [], as: UTF8.self)
            // The elements are g1 and g2, or n1 and n2. The second one is renamed.
            let start = "{\"\(key)\":\"\(key.prefix(1))"
            let twice = Array(text.replacing("\(start)2", with: "\(start)1").utf8)
            let error = #expect(throws: JSONReadError.self) { try read(record, value: twice) }
            #expect(error?.pointer == "\(pointer)/1", "\(name)")
            let unsorted = Array(text.replacing("\(start)2", with: "\(start)0").utf8)
            let again = try read(record, value: unsorted).message.outgoing(GoldenMessages.origin)
            let sorted = String(decoding: again.value ?? [], as: UTF8.self)
            #expect(sorted.contains("\"\(list)\":[\(start)0"), "\(sorted)")
        }
    }

    @Test func `groups are sorted by name, and the event id is the default correlation`() throws {
        let data = "{\(Self.identity),\(Self.up),\"role\":\"voter\"}"
            .replacing("\"groups\":[]", with: #""groups":[{"group":"b"},{"group":"a"}]"#)
        let event = CloudEvent(id: "1", source: "/x", type: "muster.nodeUp.v1")
        let incoming = try InputReader().read(
            .events, key: nil, headers: event.headers, value: Array(data.utf8))
        guard case .fact(.nodeUp(let up)) = incoming.message.content else {
            Issue.record("no nodeUp")
            return
        }
        #expect(up.groups.map(\.group.text) == ["a", "b"])
        #expect(incoming.correlation == "1")
    }

    @Test(arguments: [
        ("muster.nodeUp.v2", Topic.events, "this manager reads muster.nodeUp.v1"),
        ("nodeUp", .events, "write muster.nodeUp.v1"), ("x", .events, "none of Muster's"),
        ("muster.nodeUp.v1", .requests, "belong on the topic events, not on requests"),
        ("muster.groupObserved.v1", .requests, "on the topic events or heartbeats"),
        ("muster.removeMember.v1", .events, "belong on the topic commands"),
        ("muster.removeRequested.v1", .events, "belong on the topic requests"),
    ])
    func `a wrong type or topic is refused with an explanation`(
        _ type: String, _ topic: Topic, _ words: String
    ) throws {
        let error = try #require(refusal("{}", type: type, on: topic))
        #expect(error.sentence.contains(words), "\(error.sentence)")
    }

    @Test func `a structured event is read, and error pointers start at the root of the value`()
        throws
    {
        let headers = [
            Header(
                name: Array("content-type".utf8),
                value: Array("application/cloudevents+json; charset=utf-8".utf8))
        ]
        let form =
            #"{"specversion":"1.0","id":"1","source":"/x","type":"muster.nodeStopping.v1","#
            + #""data":{"# + Self.identity + "}}"
        let incoming = try InputReader().read(
            .events, key: nil, headers: headers, value: Array(form.utf8))
        #expect(incoming.message.cluster.text == "c")
        let broken = form.replacing(#""start":"1""#, with: #""start":-1"#)
        #expect {
            try InputReader().read(
                .events, key: nil, headers: headers, value: Array(broken.utf8))
        } throws: { error in
            (error as? JSONReadError)?.pointer == "/data/start"
        }
    }
}
