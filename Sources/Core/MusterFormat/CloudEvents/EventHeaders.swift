package import MusterValues

/// The CloudEvents headers of a record. Other headers are ignored.
///
/// SDKs and relays write unset attributes as headers without a value or with an empty one, and add their headers to those
/// that a record has. So such a header counts as absent, and the last of several counts. Only a header that decides
/// something may not contradict itself: a required attribute of a binary event, and the content type.
package struct EventHeaders {
    /// The known attributes, by their index.
    private var values = InlineArray<11, String?>(repeating: nil)
    /// Whether a required attribute is present. A relay may add a trace to any record.
    private var hasAttributes = false
    private var contentType: String?
    private var areContentTypesAtOdds = false
    /// What is wrong with the first invalid header of a required attribute.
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
    ///   - value: nil if it has none.
    package mutating func note(
        _ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?
    ) {
        size += name.count + (value?.count ?? 0)
        guard let value, !value.isEmpty else { return }
        if Self.are(name, CloudEvent.contentTypeHeader) {
            noteContentType(QuotedString.content(of: String(decoding: value, as: UTF8.self)))
        } else if let index = Self.attribute(name).flatMap({ Self.index(of: $0) }),
            let attribute = CloudEvent.Attribute(rawValue: index)
        {
            note(attribute, Self.text(value))
        }
    }

    private mutating func noteContentType(_ text: String) {
        if text.isEmpty { return }
        if let contentType, MediaType(contentType) != MediaType(text) {
            areContentTypesAtOdds = true
        }
        contentType = text
    }

    /// - Parameter text: nil if the value is not UTF-8.
    private mutating func note(_ attribute: CloudEvent.Attribute, _ text: String?) {
        if attribute.isRequired {
            hasAttributes = true
            if text == nil {
                refusal = refusal ?? Self.refusal(attribute, "is not valid UTF-8")
            } else if let known = values[attribute.rawValue], known != text {
                refusal = refusal ?? Self.refusal(attribute, Self.contradiction)
            }
        }
        if let text { values[attribute.rawValue] = text }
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
        if areContentTypesAtOdds {
            throw JSONReadError(sentence: "the header content-type \(Self.contradiction)")
        }
        return try Self.mode(contentType, hasAttributes: hasAttributes)
    }

    /// The event of a record in binary mode.
    func event() throws(JSONReadError) -> CloudEvent {
        if let refusal { throw refusal }
        // Some clients write each header as a JSON string. Otherwise an id may have quotes of its own.
        let areQuoted = values[CloudEvent.Attribute.specVersion.rawValue]?.hasPrefix("\"") == true
        return try CloudEvent(mode: .binary) { attribute throws(JSONReadError) -> String? in
            let isQuotable = areQuoted || attribute == .type || attribute == .time
            return values[attribute.rawValue].map { isQuotable ? QuotedString.content(of: $0) : $0 }
        } refuse: { attribute, trouble in
            Self.refusal(attribute, trouble)
        }
    }

    /// Nil if the bytes are not UTF-8.
    private static func text(_ value: UnsafeRawBufferPointer) -> String? {
        value.withMemoryRebound(to: UInt8.self) { bytes in
            guard let text = try? UTF8Span(validating: bytes.span) else { return nil }
            return String(copying: text)
        }
    }

    private static let contradiction = "comes more than once, with different values"

    private static func refusal(_ attribute: CloudEvent.Attribute, _ trouble: String)
        -> JSONReadError
    {
        JSONReadError(sentence: "the header \(attribute.headerName) \(trouble)")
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
