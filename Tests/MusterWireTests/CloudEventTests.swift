import MusterModel
import MusterRuntime
import MusterWire
import Testing

/// CloudEvents in records: their reading, the errors, and their form in the journal.
struct CloudEventTests {
    static let binary: [Header] = [
        header("ce_specversion", "1.0"), header("ce_id", "1"), header("ce_source", "/n1"),
        header("ce_type", "muster.node-up.v1"), header("content-type", "application/json"),
    ]
    static let structured = [header("content-type", "application/cloudevents+json; charset=UTF-8")]
    static let envelope =
        #"{"specversion":"1.0","id":"1","source":"/n1","type":"t","data":{"node":"n1"}}"#

    static func header(_ name: String, _ value: String) -> Header {
        Header(name: Array(name.utf8), value: Array(value.utf8))
    }

    /// Reads an event and the member `node` of its data.
    private func read(
        _ headers: [Header], _ value: [UInt8]?, key: [UInt8]? = nil
    ) throws(JSONReadError) -> (CloudEvent, String) {
        try CloudEventReader().read(key: key, headers: headers, value: value) {
            event, data throws(JSONReadError) in
            var object = try data.object()
            return (event, try object.required("node").string())
        }
    }

    private func refusal(_ headers: [Header], _ value: String) -> JSONReadError? {
        do {
            _ = try read(headers, Array(value.utf8))
            return nil
        } catch {
            return error
        }
    }

    @Test func `the attributes of a binary event are read from the headers`() throws {
        let headers =
            Self.binary + [
                Self.header("ce_time", "2026-11-23T10:00:00.5+01:00"),
                Self.header("ce_subject", "s"),
                Self.header("ce_correlationid", "c"), Self.header("ce_causationid", "d"),
                Self.header("ce_traceparent", "00-1"), Self.header("ce_tracestate", "x=1"),
                Self.header("ce_other", "é"), Self.header("other", "1"), Self.header("other", "2"),
                Header(name: [0xFF], value: nil),
            ]
        let (event, node) = try read(headers, Array(#" {"node":"n1"} "#.utf8))
        #expect(node == "n1")
        #expect(
            event
                == CloudEvent(
                    id: "1", source: "/n1", type: "muster.node-up.v1",
                    time: "2026-11-23T10:00:00.5+01:00", subject: "s", correlation: "c",
                    causation: "d", traceParent: "00-1", traceState: "x=1", mode: .binary))
    }

    @Test func `the attributes of a structured event are read from the value`() throws {
        let (event, node) = try read(Self.structured, Array(Self.envelope.utf8))
        #expect(node == "n1")
        #expect(event == CloudEvent(id: "1", source: "/n1", type: "t", mode: .structured))
        let full = #"""
            {"data":{"node":"n2"},"tracestate":"x","traceparent":"p","causationid":"d","type":"t",
            "correlationid":"c","subject":null,"time":"2026-01-01T00:00:00Z","source":"s","id":"i",
            "datacontenttype":"Application/JSON ;charset=utf-8","other":{"a":1},"specversion":"1.0"}
            """#
        let (second, other) = try read(Self.structured, Array(full.utf8))
        #expect(other == "n2")
        #expect(
            second
                == CloudEvent(
                    id: "i", source: "s", type: "t", time: "2026-01-01T00:00:00Z",
                    correlation: "c", causation: "d", traceParent: "p", traceState: "x",
                    mode: .structured))
    }

    @Test func `the frame of a schema registry is skipped, but counts in offsets`() throws {
        let frame: [UInt8] = [0, 0, 0, 1, 7]
        let value = frame + Array(#"{"node": "n1"}"#.utf8)
        let (event, node) = try read(Self.binary, value)
        #expect(node == "n1")
        let kept = event.structuredForm(value: value)
        #expect(String(decoding: kept, as: UTF8.self).hasSuffix(#","data":{"node":"n1"}}"#))
        let error = #expect(throws: JSONReadError.self) {
            try read(Self.binary, frame + Array("{x}".utf8))
        }
        #expect(error?.offset == 6)
        #expect(error?.pointer == nil)
        let short = #expect(throws: JSONReadError.self) { try read(Self.binary, [0, 0, 0]) }
        #expect(short?.offset == 0)
    }

    @Test(arguments: [
        "application/json", "Application/JSON", "application/json;charset=utf-8",
        "application/json ; CharSet=UTF-8", " application/json ", "text/json",
        "application/vnd.muster+json", #"application/json; charset="UTF-8""#, "application/json;",
        #"application/json; note="a;charset=latin1"; v=1"#, #""application/json""#,
    ])
    func `each type of JSON is accepted in any case and with any parameters`(type: String)
        throws
    {
        let headers = Self.binary.dropLast() + [Self.header("content-type", type)]
        #expect(try read(Array(headers), Array(#"{"node":"n1"}"#.utf8)).1 == "n1")
    }

    @Test func `data in base64 is read`() throws {
        let data = Base64.text(of: Array(#"{"node":"n1"}"#.utf8))
        let event =
            #"{"specversion":"1.0","id":"1","source":"s","type":"t","data_base64":"\#(data)"}"#
        #expect(try read(Self.structured, Array(event.utf8)).1 == "n1")
    }

    @Test func `quotes around all headers are removed, and those of an id alone stay`() throws {
        let data = Array(#"{"node":"n1"}"#.utf8)
        func headers(version: String) -> [Header] {
            [("specversion", version), ("id", #""a\"b""#), ("source", "s"), ("type", #""t""#)]
                .map { Self.header("ce_" + $0, $1) }
        }
        let quoted = try read(headers(version: #""1.0""#), data).0
        #expect(quoted.id == #"a"b"# && quoted.type == "t")
        #expect(try read(headers(version: "1.0"), data).0.id == #""a\"b""#)
    }

    @Test func `binary and structured events are recognized without their content type`() throws {
        let (event, node) = try read(
            Array(Self.binary.dropLast()), Array(#"{"node":"n1"}"#.utf8))
        #expect(event.mode == .binary && node == "n1")
        // Some libraries give a structured event the content type of its data.
        for headers: [Header] in [[], [Self.header("content-type", "application/json")]] {
            let (whole, other) = try read(headers, Array(Self.envelope.utf8))
            #expect(whole.mode == .structured && other == "n1")
        }
        #expect(refusal([], #"{"node":"n1"}"#)?.sentence.contains("specversion") == true)
    }

    @Test(arguments: [
        "text/plain", "application/avro", "application/json;charset=latin1",
        "application/json; a=b; charset=utf-16", "application/jsonl", "/json",
        "application/cloudevents+avro", "application/cloudevents", "json",
        "application/cloudevents+json;charset=utf-16",
    ])
    func `other content types are refused`(type: String) {
        let headers = Self.binary.dropLast() + [Self.header("content-type", type)]
        let error = refusal(Array(headers), #"{"node":"n1"}"#)
        #expect(error?.sentence.contains("found \"\(type)\"") == true)
    }

    static let headersThatDecideNothing: [[Header]] = [
        binary, [header("content-type", "application/json; charset=utf-8")],
        [header("content-type", "")], [header("ce_id", "")],
        [header("ce_subject", ""), header("ce_tracestate", ""), header("ce_time", "")],
        [Header(name: Array("ce_subject".utf8), value: nil)],
        [Header(name: Array("ce_dataschema".utf8), value: nil)],
        [
            header("ce_x", "1"), header("ce_x", "2"),
            Header(name: Array("ce_x".utf8), value: [0xFF]),
        ],
        [header("ce_time", "2026-01-01T10:00:00.123456")], [header("ce_time", "null")],
        [header("ce_subject", "a\u{1B}[0m")],
        [Header(name: Array("ce_correlationid".utf8), value: [0xFF])],
    ]

    @Test(arguments: headersThatDecideNothing)
    func `a header that decides nothing leaves the event as it is`(more: [Header]) throws {
        let data = Array(#"{"node":"n1"}"#.utf8)
        let plain = try read(Self.binary, data).0
        #expect(try read(Self.binary + more, data).0 == plain)
        #expect(try read(more + Self.binary, data).0 == plain)
    }

    @Test func `the last of several traces counts`() throws {
        let traces = ["first", "second", ""].map { Self.header("ce_traceparent", $0) }
        let (event, _) = try read(Self.binary + traces, Array(#"{"node":"n1"}"#.utf8))
        #expect(event.traceParent == "second")
    }

    @Test(arguments: [
        [header("ce_traceparent", "00-1-2-01")], structured + structured,
        structured + [header("ce_id", "2"), header("ce_id", "3")],
    ])
    func `a structured event does not depend on the headers that a relay adds`(headers: [Header])
        throws
    {
        #expect(try read(headers, Array(Self.envelope.utf8)).0.id == "1")
    }

    @Test func `unset attributes of a structured event count as absent`() throws {
        let unset = #"{"subject":"","time":"","datacontenttype":"","correlationid":7,"#
        let value = Array((unset + Self.envelope.dropFirst()).utf8)
        #expect(try read(Self.structured, value).0 == read([], Array(Self.envelope.utf8)).0)
    }

    /// Invalid headers, each with the start of the error message.
    static let badHeaders: [([Header], String)] = [
        (binary + [header("ce_id", "2")], "the header ce_id comes more than once"),
        (binary + [header("ce_type", "t")], "the header ce_type comes more than once"),
        (binary + structured, "the header content-type comes more than once"),
        (
            binary + [Header(name: Array("ce_id".utf8), value: [0xFF])],
            "the header ce_id is not valid UTF-8"
        ),
        (
            binary.dropFirst() + [header("ce_specversion", "")],
            "the header ce_specversion is missing"
        ),
        (Array(binary.dropFirst()), "the header ce_specversion is missing"),
        (binary.filter { $0 != header("ce_id", "1") }, "the header ce_id is missing"),
        (binary.filter { $0 != header("ce_source", "/n1") }, "the header ce_source is missing"),
        (
            binary.filter { $0 != header("ce_type", "muster.node-up.v1") },
            "the header ce_type is missing"
        ),
        (
            binary.dropFirst() + [header("ce_specversion", "0.3")],
            #"the header ce_specversion must be "1.0", found "0.3""#
        ),
        (
            binary.filter { $0 != header("ce_id", "1") } + [header("ce_id", "a\u{1B}[0m")],
            #"the header ce_id holds a control character: "a\u{1b}[0m""#
        ),
        (
            [header("content-type", "application/cloudevents-batch+json")],
            "batches of events are not read"
        ),
        (
            [header("content-type", "application/cloudevents-batch+json;charset=utf-8")],
            "batches of events are not read"
        ),
    ]

    @Test func `invalid headers are refused with a message`() {
        for (headers, sentence) in Self.badHeaders {
            let error = refusal(headers, #"{"node":"n1"}"#)
            #expect(error?.sentence.hasPrefix(sentence) == true, "\(error?.sentence ?? sentence)")
            #expect(error?.pointer == nil && error?.offset == nil)
        }
    }

    /// Invalid values of structured events, each with the JSON pointer and a part of the error
    /// message.
    static let badEnvelopes: [(String, String, String)] = [
        ("[]", "", "expected an object, found an array"),
        (#"{"id":"1","source":"s","type":"t","data":{}}"#, "/specversion", "is missing"),
        (
            #"{"specversion":"1.1","id":"1","source":"s","type":"t","data":{}}"#, "/specversion",
            #"must be "1.0", found "1.1""#
        ),
        (
            #"{"specversion":1.0,"id":"1","source":"s","type":"t","data":{}}"#, "/specversion",
            "expected text, found the number 1.0"
        ),
        (
            #"{"specversion":"1.0","id":null,"source":"s","type":"t","data":{}}"#, "/id",
            "is missing"
        ),
        (#"{"specversion":"1.0","id":"","source":"s","type":"t","data":{}}"#, "/id", "is empty"),
        (#"{"specversion":"1.0","id":"1","source":"s","type":"t"}"#, "/data", "is missing"),
        (
            #"{"specversion":"1.0","id":"1","source":"s","type":"t","data_base64":"e30"}"#,
            "/data_base64", "base64"
        ),
        (
            #"{"specversion":"1.0","id":"1","source":"s","type":"t","data_base64":"ew=="}"#,
            "/data_base64", "in the decoded data"
        ),
        (
            #"{"specversion":"1.0","id":"1","source":"s","type":"t","data_base64":"e30=","data":{}}"#,
            "/data_base64", "either"
        ),
        (
            #"{"specversion":"1.0","id":"1","source":"s","type":"t","#
                + #""datacontenttype":"a","data":1}"#,
            "/datacontenttype", "must be JSON"
        ),
        (
            #"{"specversion":"1.0","id":"1","source":"s","type":"t","data":{"node":7}}"#,
            "/data/node", "expected text, found the number 7"
        ),
        (
            #"{"specversion":"1.0","id":"1","source":"s","type":"t","data":{"a":1,"a":1}}"#,
            "/data/a", "twice"
        ),
    ]

    @Test func `invalid envelopes are refused with a JSON pointer and a message`() {
        for (value, pointer, sentence) in Self.badEnvelopes {
            let error = refusal(Self.structured, value)
            #expect(error?.pointer == pointer, "\(value)")
            #expect(error?.sentence.contains(sentence) == true, "\(error?.sentence ?? value)")
        }
    }

    @Test func `a record without a value or with an empty one is refused`() {
        for headers in [Self.binary, Self.structured] {
            let error = #expect(throws: JSONReadError.self) { try read(headers, nil) }
            #expect(error?.sentence.hasPrefix("the record has no value") == true)
            #expect(refusal(headers, "")?.offset == 0)
        }
    }

    @Test func `key, headers and value may have 64 KiB together`() throws {
        let used = Self.binary.reduce(0) { $0 + $1.name.count + ($1.value?.count ?? 0) }
        let start = Array(#"{"node":"n1","x":""#.utf8)
        let end = Array("\"}".utf8)
        let room = CloudEvent.inputBytesMax - used - start.count - end.count - 10
        let value = start + [UInt8](repeating: UInt8(ascii: "x"), count: room) + end
        let key = [UInt8](repeating: 1, count: 10)
        #expect(try read(Self.binary, value, key: key).1 == "n1")
        let error = #expect(throws: JSONReadError.self) {
            try read(Self.binary, value, key: key + [1])
        }
        #expect(
            error?.sentence
                == "key, headers and value have 65537 bytes together; 65536 are allowed")
    }

    @Test func `the journal form of a binary event is an object with its attributes and data`()
        throws
    {
        let value = Array("{ \"node\" : \"n 1\\u0041\", \"x\":[ 1.0 ] }\n".utf8)
        let headers =
            Self.binary + [
                Self.header("ce_tracestate", "t"), Self.header("ce_subject", "a\"b\\c"),
                Self.header("ce_other", "left out"),
            ]
        let (event, _) = try read(headers, value)
        let kept = event.structuredForm(value: value)
        #expect(
            String(decoding: kept, as: UTF8.self)
                == #"{"specversion":"1.0","id":"1","source":"/n1","type":"muster.node-up.v1","#
                + #""subject":"a\"b\\c","tracestate":"t","data":{"node":"n 1\u0041","x":[1.0]}}"#)
        let (again, node) = try read(Self.structured, kept)
        #expect(node == "n 1A")
        var expected = event
        expected.mode = .structured
        #expect(again == expected)
        // The journal reads this form inside a decision, in exact mode. Unknown members are ignored
        // there.
        try JSONReader().read(kept, .exact) { root throws(JSONReadError) in
            #expect(try CloudEvent(reading: root) == expected)
            #expect(try CloudEvent.withData(of: root) { $0.found } == "an object")
        }
    }

    @Test func `the journal form of a structured event is its value without white space`() throws {
        let value = Array(" \(Self.envelope.replacing(",", with: " ,\n "))\t".utf8)
        let (event, _) = try read(Self.structured, value)
        #expect(event.structuredForm(value: value) == Array(Self.envelope.utf8))
    }

    @Test func `an event is written in binary mode and read back`() throws {
        let event = CloudEvent(
            id: "i", source: "s", type: "t",
            time: RFC3339.text(milliseconds: 1_700_000_000_123),
            subject: "é", correlation: "c", causation: "d", traceParent: "p", traceState: "q")
        let names = event.headers.map { String(decoding: $0.name, as: UTF8.self) }
        #expect(
            names == [
                "ce_specversion", "ce_id", "ce_source", "ce_type", "ce_time", "ce_subject",
                "ce_correlationid", "ce_causationid", "ce_traceparent", "ce_tracestate",
                "content-type",
            ])
        #expect(try read(event.headers, Array(#"{"node":"n"}"#.utf8)).0 == event)
        let least = CloudEvent(id: "i", source: "s", type: "t")
        #expect(try read(least.headers, Array(#"{"node":"n"}"#.utf8)).0 == least)
    }
}
