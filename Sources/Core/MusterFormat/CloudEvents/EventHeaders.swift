package import MusterValues

/// The CloudEvents headers of a record. Other headers are ignored.
package struct EventHeaders {
    /// The known attributes, by their index.
    private var values = InlineArray<11, String?>(repeating: nil)
    private var hasAttributes = false
    private var contentType: String?
    private var unknown: Set<[UInt8]> = []
    /// What is wrong with the first invalid header.
    private var refusal: JSONReadError?
    /// The size of all headers.
    private(set) var size = 0

    package init() {}

    package init(_ headers: [Header]) {
        for header in headers {
            header.name.borrow { name in header.value.borrow { note(name, $0) } }
        }
    }

    /// Checks the next header of the record.
    ///
    /// - Parameters:
    ///   - name: borrowed for the call, like the value.
    ///   - value: nil is a missing value, which differs from an empty one.
    package mutating func note(
        _ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?
    ) {
        size += name.count + (value?.count ?? 0)
        if refusal != nil { return }
        do {
            try take(name, value)
        } catch {
            refusal = error
        }
    }

    private mutating func take(
        _ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?
    ) throws(JSONReadError) {
        if Self.are(name, CloudEvent.contentTypeHeader) {
            if contentType != nil { throw Self.repeated(name) }
            contentType = QuotedString.content(of: try Self.text(name, value))
        } else if let attribute = Self.attribute(name) {
            let text = try Self.text(name, value)
            if let index = Self.index(of: attribute) {
                if values[index] != nil { throw Self.repeated(name) }
                values[index] = text
                hasAttributes = true
            } else if !unknown.insert([UInt8](name)).inserted {
                throw Self.repeated(name)
            }
        }
    }

    /// The name of the attribute that a header contains; nil if it is another header.
    static func attribute(_ name: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard name.count >= 3, "c" ~= name[0], "e" ~= name[1], "_" ~= name[2] else { return nil }
        return UnsafeRawBufferPointer(rebasing: name[3...])
    }

    /// The index of an attribute, at least `first`; nil if Muster does not know it.
    static func index(of name: UnsafeRawBufferPointer, from first: Int = 0) -> Int? {
        let names = attributes
        for index in first..<names.count where are(name, names[index]) { return index }
        return nil
    }

    private static let attributes = CloudEvent.Attribute.allCases.map { $0.name }

    static func are(_ bytes: UnsafeRawBufferPointer, _ literal: StaticString) -> Bool {
        guard let start = bytes.baseAddress?.assumingMemoryBound(to: UInt8.self) else {
            return false
        }
        return JSONText(start: start, count: bytes.count) == literal
    }

    /// Where the record has the event.
    ///
    /// - Throws: what is wrong with the headers.
    func mode() throws(JSONReadError) -> CloudEvent.Mode {
        if let refusal { throw refusal }
        return try Self.mode(contentType, hasAttributes: hasAttributes)
    }

    /// The event of a record in binary mode.
    func event() throws(JSONReadError) -> CloudEvent {
        // Some clients write each header as a JSON string. Otherwise an id may have quotes of its own.
        let areQuoted = values[CloudEvent.Attribute.specVersion.rawValue]?.hasPrefix("\"") == true
        return try CloudEvent(mode: .binary) { attribute throws(JSONReadError) -> String? in
            let isQuotable = areQuoted || attribute == .type || attribute == .time
            return values[attribute.rawValue].map { isQuotable ? QuotedString.content(of: $0) : $0 }
        } refuse: { attribute, trouble in
            JSONReadError(
                sentence: "the header \(attribute.headerName) \(trouble)")
        }
    }

    private static func text(
        _ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?
    ) throws(JSONReadError) -> String {
        guard let value else { throw refusal(name, "has no value") }
        return try value.withMemoryRebound(to: UInt8.self) { bytes throws(JSONReadError) in
            // Where the text is damaged is of no interest.
            guard let text = try? UTF8Span(validating: bytes.span) else {
                throw refusal(name, "is not valid UTF-8")
            }
            return String(copying: text)
        }
    }

    private static func repeated(_ name: UnsafeRawBufferPointer) -> JSONReadError {
        refusal(name, "comes more than once")
    }

    private static func refusal(
        _ name: UnsafeRawBufferPointer, _ trouble: String
    ) -> JSONReadError {
        let name = JSONExcerpt.escaped(String(decoding: name, as: UTF8.self), charactersMax: 60)
        return JSONReadError(sentence: "the header \(name) \(trouble)")
    }

    /// Without attributes in the headers, the value must contain the complete event. Some libraries
    /// then set no content type, or the one of the data.
    private static func mode(
        _ contentType: String?, hasAttributes: Bool
    ) throws(JSONReadError) -> CloudEvent.Mode {
        switch contentType.map(MediaType.init) {
        case nil, .json: return hasAttributes ? .binary : .structured
        case .cloudEvent: return .structured
        case .batch:
            throw JSONReadError(
                sentence: "batches of events are not read; publish each event as a record")
        case .other:
            throw JSONReadError(
                sentence:
                    "the content type must be one of JSON, such as \(CloudEvent.dataContentType) "
                    + "(with ce_ headers), or \(CloudEvent.structuredContentType), in the charset "
                    + "utf-8; found \(JSONExcerpt.quoted(contentType ?? ""))")
        }
    }
}
