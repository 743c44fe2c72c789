internal import MusterWire

extension JSONObject {
    /// Nil if the member is absent or empty.
    mutating func optionalText(_ name: StaticString) throws(JSONReadError) -> String? {
        guard let text = try member(name)?.string(), !text.isEmpty else { return nil }
        return text
    }

    /// A number in quotes; nil if the member is absent.
    mutating func optionalNumber(_ name: StaticString) throws(JSONReadError) -> UInt64? {
        guard let value = member(name) else { return nil }
        _ = try value.text()
        return try value.integer(UInt64.self)
    }
}
