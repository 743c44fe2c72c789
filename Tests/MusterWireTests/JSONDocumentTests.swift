import MusterWire
import Testing

/// Checks of whole documents, with the reasons and locations of errors.
struct JSONDocumentTests {
    /// An invalid document, the offset of the error if it has one, and a part of the error message.
    struct Broken: Sendable, CustomTestStringConvertible {
        let bytes: [UInt8]
        let offset: Int?
        let words: String

        init(_ text: String, _ offset: Int?, _ words: String) {
            self.init(Array(text.utf8), offset, words)
        }

        init(_ bytes: [UInt8], _ offset: Int?, _ words: String) {
            (self.bytes, self.offset, self.words) = (bytes, offset, words)
        }

        var testDescription: String { String(decoding: bytes, as: UTF8.self) }
    }

    static let broken: [Broken] = [
        Broken("", 0, "nothing but white space"),
        Broken("  \n", 3, "nothing but white space"),
        Broken([0xEF, 0xBB, 0xBF] + Array("{}".utf8), 0, "byte order mark"),
        Broken("{", 1, "does not end with the bracket"),
        Broken("{\"a\"", 4, "does not end with the bracket"),
        Broken("{\"a\":", 5, "does not end with the bracket"),
        Broken("{\"a\":1", 6, "does not end with the bracket"),
        Broken("{\"a\":1,", 7, "does not end with the bracket"),
        Broken("{\"a\":1,}", 7, "wrong or missing"),
        Broken("{a:1}", 1, "wrong or missing"),
        Broken("{'a':1}", 1, "wrong or missing"),
        Broken("[1,2", 4, "does not end with the bracket"),
        Broken("[1 2]", 3, "wrong or missing"),
        Broken("[1,]", 3, "wrong or missing"),
        Broken("{\"a\":\"b", 7, "no closing quote"),
        Broken("{} x", 4, "does not end with the bracket"),
        Broken("{}{}", 2, "more follows"),
        Broken("1 2", 0, "wrong or missing"),
        Broken(Array("{}".utf8) + [0], 2, "a zero byte"),
        Broken("garbage", 0, "wrong or missing"),
        Broken("[tru]", 1, "wrong or missing"),
        Broken("[truex]", 1, "wrong or missing"),
        Broken("[nul", 4, "does not end with the bracket"),
        Broken("[NaN]", 1, "wrong or missing"),
        Broken("[01]", 1, "a wrong number"),
        Broken("[-]", 1, "a wrong number"),
        Broken("[+1]", 1, "wrong or missing"),
        Broken("[.5]", 1, "wrong or missing"),
        Broken("[1.]", 1, "a wrong number"),
        Broken("[1e]", 1, "a wrong number"),
        Broken("[1x]", 1, "a wrong number"),
        Broken("[18446744073709551616]", 1, "beyond 64 bits"),
        Broken("[-9223372036854775809]", 1, "beyond 64 bits"),
        Broken("[1, 1e400]", 4, "beyond 64 bits"),
        Broken("[\"a\nb\"]", nil, "control character"),
        Broken("[\"\\x\"]", 5, "a wrong escape, or a lone surrogate"),
        Broken("[\"\\u12G4\"]", 9, "a wrong escape, or a lone surrogate"),
        Broken("[\"ab\\ud800\"]", 11, "a wrong escape, or a lone surrogate"),
        Broken("[\"\\ud800\\u0041\"]", 15, "a wrong escape, or a lone surrogate"),
        Broken("[\"\\udc00\"]", 9, "a wrong escape, or a lone surrogate"),
        Broken("{\"\\ud83d\":1}", 10, "a wrong escape, or a lone surrogate"),
        Broken(Array("[\"a".utf8) + [0xC3] + Array("\"]".utf8), 3, "not valid UTF-8"),
        Broken(Array("[\"".utf8) + [0xC0, 0x80] + Array("\"]".utf8), 2, "not valid UTF-8"),
        Broken(Array("[\"".utf8) + [0xED, 0xA0, 0x80] + Array("\"]".utf8), 2, "not valid UTF-8"),
        Broken(
            Array("[\"".utf8) + [0xF4, 0x90, 0x80, 0x80] + Array("\"]".utf8), 2, "not valid UTF-8"
        ),
        Broken(Array("[\"".utf8) + [0xFF] + Array("\"]".utf8), 2, "not valid UTF-8"),
        Broken(Array("[".utf8) + [0xC2, 0xA0] + Array("1]".utf8), 1, "wrong or missing"),
    ]

    @Test(arguments: [JSONStrictness.input, .exact])
    func `invalid documents are refused with the kind and the place of the error`(
        strictness: JSONStrictness
    ) {
        for broken in Self.broken {
            let error = refusal(broken.bytes, strictness)
            #expect(error?.offset == broken.offset, "\(broken.testDescription)")
            #expect(
                error?.sentence.contains(broken.words) == true,
                "\(broken.testDescription): \(error?.description ?? "accepted")")
        }
    }

    @Test func `valid documents with unusual white space, numbers and escapes are accepted`() {
        let fine = [
            " \t\r\n{ } \n", "[]", "\"\"", "0", "-0", "null", "true", "1.0", "1e300", "-1.5E-7",
            "1e-400", "[18446744073709551615,-9223372036854775808]", "9007199254740993.0",
            #"["\ud83d\ude00","\u0000","\/\b\f\n\r\t\\\""]"#, "[\"\u{10FFFF}é\"]",
        ]
        for text in fine { #expect(refusal(text) == nil, "\(text)") }
    }

    @Test(arguments: [JSONStrictness.input, .exact])
    func `a document may be nested up to the limit, but not deeper`(strictness: JSONStrictness) {
        let limit = strictness.depthMax
        let sentence = "more than \(limit) objects and arrays inside each other"
        for inner in ["", "1", "{}", "\"a\"", "[]", "{\"a\":1}"] {
            let own = inner.hasPrefix("{") || inner.hasPrefix("[") ? 1 : 0
            func nested(_ depth: Int) -> String {
                String(repeating: "[", count: depth - own) + inner
                    + String(repeating: "]", count: depth - own)
            }
            #expect(refusal(nested(limit), strictness) == nil, "\(inner)")
            // In an exact document, simdjson does not count an empty object or array.
            let isCounted = strictness == .input || !["", "{}", "[]"].contains(inner)
            for deeper in (isCounted ? [limit + 1, 65] : []) + [66, 1000] {
                let error = refusal(nested(deeper), strictness)
                #expect(error?.sentence == sentence, "\(inner) in \(deeper)")
            }
        }
        let deepest =
            String(repeating: "[", count: 100_000) + String(repeating: "]", count: 100_000)
        #expect(refusal(deepest, strictness)?.sentence == sentence)
    }

    @Test func `the nesting depth of a value counts only the values around it`() {
        let wide = String(repeating: "{\"a\":[{}]},", count: 40)
        #expect(refusal("[\(wide)1]") == nil)
        let deep =
            String(repeating: "{\"k\":", count: 32) + "[]" + String(repeating: "}", count: 32)
        #expect(refusal(deep)?.pointer == String(repeating: "/k", count: 32))
    }

    @Test(arguments: [
        (#"{"a":1,"a":2}"#, "/a"), (#"{"a":1,"\u0061":2}"#, "/a"),
        (#"{"x":[{"b":1},{"b":1,"c":{},"b":[]}]}"#, "/x/1/b"),
        (#"{"":1,"":2}"#, "/"), (#"{"a/b":1,"c~":2,"a\/b":3}"#, "/a~1b"),
        (#"{"é":1,"\u00e9":2}"#, "/é"),
    ])
    func `a duplicate member is refused at any depth with its JSON pointer`(
        text: String, pointer: String
    ) {
        let error = refusal(text)
        #expect(error?.sentence.hasSuffix("comes twice in one object") == true)
        #expect(error?.pointer == pointer)
    }

    @Test func `other Unicode forms of a name and names in other objects are no duplicates`() {
        #expect(refusal(#"{"\u00e9":1,"e\u0301":2}"#) == nil)
        #expect(refusal(#"{"a":{"a":{"a":1}},"b":[{"a":1},{"a":1}]}"#) == nil)
    }

    @Test(arguments: [2, 12, 13, 14, 100, 255, 256])
    func `a duplicate is found among any number of members`(count: Int) {
        for prefix in ["m", "a-long-member-name-", "\u{1F600}"] {
            let names = (1..<count).map { "\(prefix)\($0)" }
            for repeated in [names.first, names.last].compactMap(\.self) {
                let all = names + [repeated]
                let text = "{" + all.map { "\"\($0)\":0" }.joined(separator: ",") + "}"
                let error = refusal(text)
                #expect(error?.sentence.hasSuffix("comes twice in one object") == true)
                #expect(error?.pointer == "/\(repeated)")
            }
            let unique = (names + ["other"]).map { "\"\($0)\":0" }.joined(separator: ",")
            #expect(refusal("{\(unique)}") == nil)
        }
    }

    @Test func `an object of an input has at most 256 members`() {
        func object(_ count: Int) -> String {
            "{" + (0..<count).map { "\"m\($0)\":0" }.joined(separator: ",") + "}"
        }
        #expect(refusal(object(256)) == nil)
        let error = refusal("[{\"in\":\(object(257))}]")
        #expect(error?.pointer == "/0/in")
        #expect(error?.sentence == "the object has 257 fields; 256 are allowed")
        #expect(refusal(object(257), .exact) == nil)
    }
}
