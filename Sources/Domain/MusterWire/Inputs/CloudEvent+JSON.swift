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

    /// The data of an event.
    ///
    /// - Throws: if it is missing, in Base64, or not JSON.
    package static func structuredData(of value: JSONValue) throws(JSONReadError) -> JSONValue {
        var object = try value.object()
        if let type = object.member("datacontenttype"), !type.isNull {
            let text = try type.string()
            guard MediaType(text) == .json else {
                throw type.invalid(
                    "the data must be \(dataContentType), found \(JSONExcerpt.quoted(text))")
            }
        }
        if let encoded = object.member("data_base64") {
            throw encoded.invalid("data in base64 is not read; write the JSON as \"data\"")
        }
        return try object.required("data")
    }
}
