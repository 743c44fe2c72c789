/// Finds the first error in a document that simdjson has rejected. simdjson does not tell where it
/// is.
///
/// It parses byte by byte, with the grammar of RFC 8259 and the additional rules of simdjson: valid
/// UTF-8, no lone surrogates, integers of 64 bits, and finite doubles.
///
/// Owner of the bytes: the caller, for the time of `check`.
struct JSONSyntax {
    package let bytes: UnsafeRawBufferPointer
    private let depthMax: Int
    private var place = 0
    private var depth = 0
    /// The offset of the first byte that is not UTF-8.
    private var notUTF8: Int?

    init(_ bytes: UnsafeRawBufferPointer, depthMax: Int) {
        self.bytes = bytes
        self.depthMax = depthMax
        do {
            _ = try UTF8Span(validating: bytes.assumingMemoryBound(to: UInt8.self).span)
        } catch {
            notUTF8 = error.byteOffsets.lowerBound
        }
    }

    /// - Throws: what is wrong, with its offset.
    mutating func check() throws(JSONReadError) {
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) {
            throw error("begins with a byte order mark; leave it out")
        }
        skipSpace()
        if place == bytes.count { throw error("there is no JSON: nothing but white space") }
        try value()
        if place < bytes.count { throw unexpected("the end, as the document is complete") }
    }

    /// The next byte; 0 at the end.
    private var byte: UInt8 { place < bytes.count ? bytes[place] : 0 }

    private mutating func skipSpace() {
        while " \n\r\t".utf8.contains(byte) { place += 1 }
    }

    private mutating func skip(_ expected: Unicode.Scalar) -> Bool {
        guard expected ~= byte else { return false }
        place += 1
        return true
    }

    /// Parses a value and the white space after it.
    private mutating func value() throws(JSONReadError) {
        switch byte {
        case "{": try container(end: "}", "field")
        case "[": try container(end: "]", "element")
        case "\"": try string()
        case "t": try literal("true")
        case "f": try literal("false")
        case "n": try literal("null")
        case "-", 0x30...0x39: try number()
        default: throw unexpected("a value")
        }
        skipSpace()
    }

    private mutating func container(
        end: Unicode.Scalar, _ content: String
    ) throws(JSONReadError) {
        depth += 1
        if depth > depthMax {
            throw error(
                "more than \(depthMax) objects and arrays inside each other")
        }
        place += 1
        skipSpace()
        if !skip(end) {
            repeat {
                skipSpace()
                if end == "}" { try name() }
                try value()
            } while skip(",")
            guard skip(end) else { throw unexpected("a comma or \(end) after the \(content)") }
        }
        depth -= 1
    }

    private mutating func name() throws(JSONReadError) {
        guard "\"" ~= byte else { throw unexpected("a field name in quotes") }
        try string()
        skipSpace()
        guard skip(":") else { throw unexpected("a colon after the field name") }
        skipSpace()
    }

    private mutating func literal(_ word: String) throws(JSONReadError) {
        for scalar in word.unicodeScalars where !skip(scalar) { throw unexpected(word) }
        if !isAtEndOfToken { throw unexpected("the end of \(word)") }
    }

    private var isAtEndOfToken: Bool {
        place == bytes.count || " \n\r\t,:]}[{\"".utf8.contains(byte)
    }
}

extension JSONSyntax {
    private mutating func number() throws(JSONReadError) {
        let start = place
        var isWhole = true
        _ = skip("-")
        if skip("0") {
            if 0x30...0x39 ~= byte { throw error("a number does not begin with 0", at: start) }
        } else {
            try digits()
        }
        if skip(".") {
            isWhole = false
            try digits()
        }
        if skip("e") || skip("E") {
            isWhole = false
            if !skip("+") { _ = skip("-") }
            try digits()
        }
        if !isAtEndOfToken { throw unexpected("the end of the number") }
        let text = String(decoding: bytes[start..<place], as: UTF8.self)
        if isWhole, Int64(text) == nil, UInt64(text) == nil {
            throw error("the whole number is beyond 64 bits", at: start)
        }
        if !isWhole, let number = Double(text), !number.isFinite {
            throw error("the number is beyond what a double holds", at: start)
        }
    }

    private mutating func digits() throws(JSONReadError) {
        guard 0x30...0x39 ~= byte else { throw unexpected("a digit") }
        while 0x30...0x39 ~= byte { place += 1 }
    }

    private mutating func string() throws(JSONReadError) {
        let start = place
        place += 1
        while place < bytes.count {
            if place == notUTF8 { throw error("not valid UTF-8") }
            switch byte {
            case "\"":
                place += 1
                return
            case "\\": try escape()
            case 0..<0x20: throw error("a control character in a string must be escaped")
            default: place += 1
            }
        }
        throw error("the string that begins at byte \(start) has no closing quote")
    }

    private mutating func escape() throws(JSONReadError) {
        let start = place
        place += 1
        if place == bytes.count { throw unexpected("an escaped character") }
        if !("u" ~= byte) {
            guard "\"\\/bfnrt".utf8.contains(byte) else {
                throw error("the backslash escapes nothing that JSON knows", at: start)
            }
            place += 1
            return
        }
        let unit = try codeUnit()
        guard unit & 0xF800 == 0xD800 else { return }
        let isPair = unit & 0xFC00 == 0xD800 && skip("\\") && "u" ~= byte
        guard isPair, try codeUnit() & 0xFC00 == 0xDC00 else {
            throw error("a lone surrogate", at: start)
        }
    }

    /// Parses `uXXXX`.
    private mutating func codeUnit() throws(JSONReadError) -> UInt32 {
        place += 1
        var unit: UInt32 = 0
        for _ in 0..<4 {
            guard let digit = Character(Unicode.Scalar(byte)).hexDigitValue else {
                throw unexpected("four hex digits")
            }
            unit = unit << 4 | UInt32(digit)
            place += 1
        }
        return unit
    }

    private func error(_ sentence: String, at offset: Int? = nil) -> JSONReadError {
        JSONReadError(sentence: sentence, offset: offset ?? place)
    }

    private func unexpected(_ expected: String) -> JSONReadError {
        let found =
            switch byte {
            case _ where place == bytes.count: "the end"
            case 0x21..<0x7F: "'\(Unicode.Scalar(byte))'"
            default: "the byte 0x" + String(byte, radix: 16, uppercase: true)
            }
        return error("expected \(expected), found \(found)")
    }
}

/// Matches a byte with an ASCII character.
@inline(__always)
func ~= (character: Unicode.Scalar, byte: UInt8) -> Bool { byte == UInt8(ascii: character) }
