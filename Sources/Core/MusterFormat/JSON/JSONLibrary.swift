internal import CSimdJSON
internal import MusterRuntime

/// simdjson's parser with its buffers. No other file calls simdjson.
///
/// Owner of the C++ object and of the memory of its documents: this object, which frees them in
/// `deinit`. Thread: one at a time. Lifetime of a document: until the next `parse`.
final class JSONLibrary {
    private let parser: OpaquePointer

    init(capacity: Int, depthMax: Int) { parser = csimdjson_parser_new(capacity, depthMax) }

    deinit { csimdjson_parser_free(parser) }

    /// The root of a document; nil if simdjson rejects it.
    func parse(_ bytes: UnsafeRawBufferPointer, _ strictness: JSONStrictness) -> JSONValue? {
        // Later versions of simdjson skip a byte order mark. Inside a record it is an error.
        guard let start = bytes.baseAddress, bytes.first != 0xEF else { return nil }
        let tape = csimdjson_parse(parser, start, bytes.count)
        guard let words = tape.words, let strings = tape.strings else { return nil }
        return JSONValue(words: words, strings: strings, index: 1, strictness: strictness)
    }

    /// Why `parse` has rejected a document.
    @inline(never)
    static func error(in bytes: UnsafeRawBufferPointer, _ strictness: JSONStrictness)
        -> JSONReadError
    {
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) {
            return JSONReadError(sentence: "begins with a byte order mark; leave it out", offset: 0)
        }
        if let zero = bytes.firstIndex(of: 0) {
            return JSONReadError(sentence: SavedText.zeroBytes, offset: zero)
        }
        do {
            _ = try UTF8Span(validating: bytes.assumingMemoryBound(to: UInt8.self).span)
        } catch {
            return JSONReadError(sentence: "not valid UTF-8", offset: error.byteOffsets.lowerBound)
        }
        let fault = csimdjson_find_fault(bytes.baseAddress, bytes.count, strictness.depthMax)
        return JSONReadError(
            sentence: fault.sentence.map { String(cString: $0) } ?? strictness.depthSentence,
            pointer: fault.offset < 0 ? "" : nil, offset: fault.offset < 0 ? nil : fault.offset)
    }
}

extension JSONReader {
    /// The bytes of a document without the white space between tokens. Traps if it is not JSON.
    package static func minified(_ bytes: UnsafeRawBufferPointer) -> [UInt8] {
        guard let start = bytes.baseAddress else { return [] }
        // simdjson writes blocks of 64 bytes, possibly beyond the end.
        return [UInt8](unsafeUninitializedCapacity: bytes.count + 64) { target, count in
            guard let place = target.baseAddress else { return }
            count = csimdjson_minify(start, bytes.count, place)
            precondition(count > 0 || bytes.isEmpty, "asked to minify what is no JSON")
        }
    }

    /// The place of a value in the text of a valid document. A parsed document does not have it.
    ///
    /// - Parameter pointer: a JSON Pointer. The document must have its names without escapes.
    /// - Returns: nil if there is no such value.
    package static func range(
        of pointer: String, in bytes: UnsafeRawBufferPointer
    ) -> Range<Int>? {
        guard let base = bytes.baseAddress else { return nil }
        var start = 0
        let count = csimdjson_find(base, bytes.count, pointer, &start)
        return count == 0 ? nil : start..<start + count
    }

    /// The same for an object in each element of an array, which has `count` elements.
    ///
    /// - Returns: an empty range for an element without that object; nothing if there is no such array.
    package static func ranges(
        of pointer: String, inEachOf list: String, count: Int, in bytes: UnsafeRawBufferPointer
    ) -> [Range<Int>] {
        var found = [Int](repeating: 0, count: 2 * count)
        guard let base = bytes.baseAddress, count > 0,
            csimdjson_find_each(base, bytes.count, list, pointer, &found, count)
        else { return [] }
        return (0..<count).map { found[2 * $0]..<found[2 * $0] + found[2 * $0 + 1] }
    }
}
