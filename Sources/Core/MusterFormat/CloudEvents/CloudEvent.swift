internal import MusterRuntime
package import MusterValues

/// The attributes of a CloudEvent 1.0. Its data is always JSON.
///
/// See the CloudEvents specification 1.0.2, its Kafka protocol binding and its JSON format.
package struct CloudEvent: Hashable, Sendable {
    /// Unique among the events of a source.
    package var id: String
    /// The publisher, as a URI reference.
    package var source: String
    package var type: String
    /// The publisher's time (RFC 3339). It does not influence decisions.
    package var time: String?
    package var subject: String?
    /// All events that follow from the same request or fact have the same correlation.
    package var correlation: String?
    /// The id of the event that this one follows from.
    package var causation: String?
    /// The W3C trace context. Muster passes it on.
    package var traceParent: String?
    package var traceState: String?
    /// Whose credential the server of the log has checked; nil if it was written to the log directly.
    package var authenticated: String?
    package var mode: Mode

    /// Where a record has the event.
    package enum Mode: Hashable, Sendable {
        /// The attributes are headers, and the value is the data.
        case binary
        /// The value contains attributes and data.
        case structured
    }

    /// The maximum size of an input: key, headers and value together.
    package static let inputBytesMax = 65_536
    package static let specVersion = "1.0"
    package static let dataContentType = "application/json"
    static let structuredContentType = "application/cloudevents+json"
    static let contentTypeHeader: StaticString = "content-type"

    package init(
        id: String, source: String, type: String, time: String? = nil, subject: String? = nil,
        correlation: String? = nil, causation: String? = nil, traceParent: String? = nil,
        traceState: String? = nil, mode: Mode = .binary
    ) {
        self.id = id
        self.source = source
        self.type = type
        self.time = time
        self.subject = subject
        self.correlation = correlation
        self.causation = causation
        self.traceParent = traceParent
        self.traceState = traceState
        self.mode = mode
    }
}

extension CloudEvent {
    /// The names of the headers, by the index of the attribute.
    static let headerNames = Attribute.allCases.map { Array($0.headerName.utf8) }
    static let contentTypeOfData = Header(
        name: Array("\(contentTypeHeader)".utf8), value: Array(dataContentType.utf8))

    /// The headers of the event in binary mode, always in the same order.
    package var headers: [Header] {
        var headers: [Header] = []
        headers.reserveCapacity(12)
        for attribute in Attribute.allCases {
            guard let value = self[attribute] else { continue }
            headers.append(Header(attribute, Array(value.utf8)))
        }
        headers.append(Self.contentTypeOfData)
        return headers
    }

    /// The event in structured form, as the journal stores inputs.
    ///
    /// - Parameter value: the value of the record that contained this event. Only the white space
    ///   between tokens and the frame of a schema registry are removed.
    package func structuredForm(value: UnsafeRawBufferPointer) -> [UInt8] {
        let minified = JSONReader.minified(RegistryFrame.document(in: value))
        if mode == .structured { return minified }
        return JSONWriter.document(capacity: minified.count + 512) {
            $0.object { writer in
                for attribute in Attribute.allCases {
                    writer.member(attribute.name, self[attribute])
                }
                writer.name("data")
                writer.raw(minified)
            }
        }
    }

    /// The same for an array.
    package func structuredForm(value: [UInt8]) -> [UInt8] {
        value.borrow { structuredForm(value: $0) }
    }
}

extension Header {
    /// The header of an attribute.
    init(_ attribute: CloudEvent.Attribute, _ value: [UInt8]) {
        self.init(name: CloudEvent.headerNames[attribute.rawValue], value: value)
    }
}

extension CloudEvent {
    /// The attributes that Muster knows, in the order in which it writes them.
    enum Attribute: Int, CaseIterable {
        case specVersion, id, source, type, time, subject
        case correlation, causation, traceParent, traceState, authenticated

        var name: StaticString {
            switch self {
            case .specVersion: "specversion"
            case .id: "id"
            case .source: "source"
            case .type: "type"
            case .time: "time"
            case .subject: "subject"
            case .correlation: "correlationid"
            case .causation: "causationid"
            case .traceParent: "traceparent"
            case .traceState: "tracestate"
            case .authenticated: "authenticated"
            }
        }

        var headerName: String { "ce_\(name)" }

        var isRequired: Bool { rawValue <= Attribute.type.rawValue }
    }

    /// The text of an attribute; nil if the event does not have it.
    subscript(attribute: Attribute) -> String? {
        switch attribute {
        case .specVersion: Self.specVersion
        case .id: id
        case .source: source
        case .type: type
        case .time: time
        case .subject: subject
        case .correlation: correlation
        case .causation: causation
        case .traceParent: traceParent
        case .traceState: traceState
        case .authenticated: authenticated
        }
    }

    /// Checks the attributes of an event. An optional attribute decides nothing, so an invalid one counts as absent.
    ///
    /// - Parameters:
    ///   - text: returns the text of an attribute; nil if it is missing.
    ///   - refuse: makes an error from what is wrong with an attribute.
    init<Failure>(
        mode: Mode,
        text: (Attribute) throws(Failure) -> String?,
        refuse: (Attribute, String) -> Failure
    ) throws(Failure) {
        func required(_ attribute: Attribute) throws(Failure) -> String {
            guard let value = try text(attribute) else { throw refuse(attribute, "is missing") }
            if let trouble = Self.trouble(value, attribute) { throw refuse(attribute, trouble) }
            return value
        }
        func optional(_ attribute: Attribute) -> String? {
            // A publisher may have an extension of its own with this name, of any type.
            guard let value = try? text(attribute), Self.trouble(value, attribute) == nil else {
                return nil
            }
            return attribute == .time && RFC3339.milliseconds(value) == nil ? nil : value
        }
        _ = try required(.specVersion)
        self.init(
            id: try required(.id), source: try required(.source), type: try required(.type),
            time: optional(.time), subject: optional(.subject), correlation: optional(.correlation),
            causation: optional(.causation), traceParent: optional(.traceParent),
            traceState: optional(.traceState), mode: mode)
        authenticated = optional(.authenticated)
    }

    private static func hasControlCharacter(_ text: String) -> Bool {
        let bytes = text.utf8.span
        for index in bytes.indices {
            let byte = bytes[index]
            if byte < 0x20 || byte == 0x7F { return true }
            // U+0080 to U+009F
            if byte == 0xC2 && bytes[index + 1] < 0xA0 { return true }
        }
        return false
    }

    /// What is wrong with an attribute; nil if it is valid.
    private static func trouble(_ value: String, _ attribute: Attribute) -> String? {
        if value.isEmpty { return "is empty" }
        if hasControlCharacter(value) {
            return "holds a control character: \(JSONExcerpt.quoted(value))"
        }
        guard attribute == .specVersion, !NameOrder.areEqual(value, specVersion) else { return nil }
        return "must be \"\(specVersion)\", found \(JSONExcerpt.quoted(value))"
    }
}
