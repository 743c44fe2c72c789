// Reads structured events, from records and from the journal's `cause.event`.

extension CloudEvent {
    /// Reads the attributes. An attribute that is null counts as missing, as the specification
    /// says. Unknown attributes are ignored, also in the journal.
    package init(reading value: JSONValue) throws(JSONReadError) {
        var object = try value.object()
        try self.init(mode: .structured) { attribute throws(JSONReadError) -> String? in
            guard let member = object.member(attribute.name), !member.isNull else { return nil }
            return try member.string()
        } refuse: { attribute, trouble in
            JSONReadError(
                sentence: "the attribute \"\(attribute.name)\" \(trouble)",
                pointer: "\(value.pointer)/\(attribute.name)")
        }
    }

    /// Calls `body` with the data of an event, which is in `data` or `data_base64`.
    ///
    /// - Throws: if it is missing or not JSON, and the errors of `body`.
    package static func withData<Result>(
        of value: JSONValue, _ body: (JSONValue) throws(JSONReadError) -> Result
    ) throws(JSONReadError) -> Result {
        var object = try value.object()
        if let type = object.member("datacontenttype"), !type.isNull {
            let text = try type.string()
            guard text.isEmpty || MediaType(text) == .json else {
                throw type.invalid(
                    "the data must be JSON, such as \(dataContentType); found \(JSONExcerpt.quoted(text))"
                )
            }
        }
        guard let encoded = object.member("data_base64"), !encoded.isNull else {
            return try body(try object.required("data"))
        }
        if let plain = object.member("data"), !plain.isNull {
            throw encoded.invalid("an event has either \"data\" or \"data_base64\"")
        }
        guard let bytes = Base64.bytes(of: try encoded.string()) else {
            throw encoded.invalid("expected base64 with padding, found \(encoded.found)")
        }
        do {
            // The reader of the event is still in use.
            return try JSONReader().read(bytes, .input, body)
        } catch  where error.pointer == "/type" {
            throw error
        } catch {
            let place = error.pointer.map { $0.isEmpty ? "" : " at \($0)" } ?? ""
            throw encoded.invalid("in the decoded data\(place): \(error.sentence)")
        }
    }
}
