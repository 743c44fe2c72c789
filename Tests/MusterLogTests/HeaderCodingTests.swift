import MusterLog
import MusterModel
import MusterTesting
import Testing

/// The encoding of headers as bytes. It is readable if possible, and always exact.
struct HeaderCodingTests {
    private func decode(_ bytes: [UInt8]) -> [Header] {
        var headers: [Header] = []
        bytes.withUnsafeBytes { bytes in
            HeaderCoding.walk(bytes) { name, value in
                headers.append(Header(name: [UInt8](name), value: value.map { [UInt8]($0) }))
            }
        }
        return headers
    }

    @Test func `text headers are encoded as a JSON object in their order`() throws {
        let headers = [
            Header(name: Array("b".utf8), value: Array("1\"\\\n\u{7f}é".utf8)),
            Header(name: Array("a".utf8), value: nil), Header(name: Array("b".utf8), value: []),
        ]
        let bytes = try #require(HeaderCoding.encode(headers))
        #expect(
            String(decoding: bytes, as: UTF8.self)
                == #"{"b":"1\"\\\u000a\#u{7f}é","a":null,"b":""}"#)
        #expect(decode(bytes) == headers)
        #expect(HeaderCoding.encode([]) == nil)
    }

    @Test(arguments: 1...200)
    func `random headers are read back, and changed bytes are decoded without a crash`(seed: UInt64)
        throws
    {
        var generator = SeededGenerator(seed: seed)
        func bytes(_ limit: UInt64) -> [UInt8] {
            let isText = generator.next() % 2 == 0
            return (0..<generator.next() % limit).map { _ in
                UInt8(truncatingIfNeeded: generator.next()) & (isText ? 0x7F : 0xFF)
            }
        }
        let headers = (0...Int(generator.next() % 6)).map { _ in
            Header(name: bytes(9), value: generator.next() % 4 == 0 ? nil : bytes(20))
        }
        var encoded = try #require(HeaderCoding.encode(headers))
        #expect(decode(encoded) == headers)
        if encoded.first == UInt8(ascii: "{") {
            let longer = encoded + Array(" x".utf8)
            #expect(decode(longer) == [Header(name: [], value: longer)])
        }
        encoded[Int(generator.next() % UInt64(encoded.count))] = UInt8(
            truncatingIfNeeded: generator.next())
        _ = decode(encoded)
        _ = decode(encoded.dropLast())
    }

    @Test(arguments: [
        (#"{"a":"1","b":2}"#, [#"={"a":"1","b":2}"#]), (#"{"a":"1"}}"#, [#"={"a":"1"}}"#]),
        (#"{"a":"1\x"}"#, [#"={"a":"1\x"}"#]), (#"["a"]"#, [#"=["a"]"#]),
        (#"{"a":nul}"#, [#"={"a":nul}"#]), ("", []),
    ])
    func `bytes that nobody wrote are a header without a name`(text: String, headers: [String]) {
        let found = decode(Array(text.utf8)).map { header in
            String(
                decoding: header.name + [UInt8(ascii: "=")] + (header.value ?? []), as: UTF8.self)
        }
        #expect(found == headers)
    }
}
