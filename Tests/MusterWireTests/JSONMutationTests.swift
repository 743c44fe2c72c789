import MusterModel
import MusterTesting
import MusterWire
import Testing

/// Documents with random changes. The reader never crashes, and each error has a location.
struct JSONMutationTests {
    static let document = #"""
        {"cluster":"orders","seq":"1844","decision":{"format":"1","at":"1700000000123","cause":
        {"topic":"events","offset":"77","event":{"specversion":"1.0","id":"é\u00e9\ud83d\ude00",
        "data":{"n":-1.5e3,"list":[true,false,null,[],{}, 12345678901234567890]}}},"events":
        [{"type":"nodeUp","node":"n1"},{"type":"x","a":[[1,2],[3]],"b":"\n\\\"\/"}]}}
        """#

    /// Visits all values, calls their accessors, and checks that each JSON pointer is unique.
    private func visit(_ value: JSONValue, _ pointers: inout Set<String>) {
        #expect(pointers.insert(value.pointer).inserted)
        #expect(!value.found.isEmpty)
        _ = try? value.integer(UInt64.self)  // checks only that the call returns
        _ = try? Identifier(reading: value)  // checks only that the call returns
        if let array = try? value.array() {  // nil for other kinds
            for element in array { visit(element, &pointers) }
        }
        if let object = try? value.object() {  // nil for other kinds
            for member in object.members { visit(member.value, &pointers) }
        }
    }

    @Test(arguments: 1...40)
    func `a changed document is read, or refused with the offset of a syntax error`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let reader = JSONReader(capacity: 64)
        let interesting: [UInt8] = Array("\"\\{}[],:0-eu1 \n\u{0}".utf8) + [0x80, 0xC3, 0xFF, 0xED]
        var refused = 0
        for _ in 0..<200 {
            var bytes = Array(Self.document.utf8)
            for _ in 0..<Int.random(in: 1...3, using: &random) {
                let place = Int.random(in: bytes.indices, using: &random)
                let byte =
                    Bool.random(using: &random)
                    ? interesting.randomElement(using: &random) ?? 0
                    : UInt8.random(in: 0...255, using: &random)
                switch Int.random(in: 0..<4, using: &random) {
                case 0: bytes[place] = byte
                case 1: bytes.insert(byte, at: place)
                case 2: bytes.remove(at: place)
                default: bytes.removeSubrange(place..<min(bytes.count, place + 9))
                }
            }
            do {
                try reader.read(bytes, .input) { root throws(JSONReadError) in
                    var pointers: Set<String> = []
                    visit(root, &pointers)
                }
            } catch {
                refused += 1
                let text = String(decoding: bytes, as: UTF8.self)
                if let offset = error.offset {
                    #expect(0...bytes.count ~= offset, "\(text)")
                } else {
                    // simdjson does not tell where a control character is.
                    let endings = ["comes twice in one object", "in a string must be escaped"]
                    #expect(endings.contains(where: error.sentence.hasSuffix), "\(text)")
                }
            }
        }
        #expect(refused > 20)
    }

    @Test func `a document that is cut off anywhere is refused with an offset near its end`() {
        let bytes = Array(Self.document.utf8)
        let reader = JSONReader(capacity: 64)
        for count in 0..<bytes.count {
            let error = #expect(throws: JSONReadError.self) {
                try reader.read(Array(bytes[..<count]), .input) { _ in }
            }
            // If the cut is inside an escape or a code point, the offset is its start.
            let offset = error?.offset ?? -1
            #expect(count - 12...count ~= offset, "\(count): \(String(describing: error))")
        }
    }

    @Test func `a reader can be used again after an error`() throws {
        let reader = JSONReader(capacity: 64)
        for text in ["[", "{\"a\":1,\"a\":1}", "\"\\ud800\"", String(repeating: "[", count: 70)] {
            #expect(throws: JSONReadError.self) {
                try reader.read(Array(text.utf8), .input) { _ in }
            }
            let number = try reader.read(Array("[7]".utf8), .input) { root throws(JSONReadError) in
                try root.array().read { value throws(JSONReadError) in try value.integer(Int.self) }
            }
            #expect(number == [7])
        }
    }

    @Test func `the bytes of a nested member are found by its path`() {
        let text =
            #" { "x\"" : [1,"}"] , "cause" : { "a":"]\\", "event" : {"d" : [ "}" ]} , "z":{} } }"#
        let bytes = Array(text.utf8)
        func found(_ pointer: String) -> String? {
            bytes.withUnsafeBytes { JSONReader.range(of: pointer, in: $0) }
                .map { String(decoding: bytes[$0], as: UTF8.self) }
        }
        #expect(found("/cause/event") == #"{"d" : [ "}" ]}"#)
        #expect(found("/cause/event/d") == #"[ "}" ]"#)
        #expect(found("/cause/a") == #""]\\""#)
        #expect(found("/cause/z") == "{}")
        #expect(found("/event") == nil)
        #expect(found("/cause/a/b") == nil)
    }
}
