internal import MusterValues

/// A content type (RFC 9110, section 8.3).
package enum MediaType: Hashable {
    /// The data of an event: a type that ends in `/json` or `+json`.
    case json
    /// A structured event.
    case cloudEvent
    /// Several events.
    case batch
    /// Another type, or another charset than UTF-8.
    case other

    /// Parses a content type. Its case does not matter, and neither do parameters other than the charset.
    package init(_ text: String) {
        if NameOrder.areEqual(text, CloudEvent.dataContentType) {
            self = .json
            return
        }
        let parts = QuotedString.split(text.lowercased(), at: ";")
        let isUTF8 = parts.dropFirst().allSatisfy { parameter in
            let sides = QuotedString.split(parameter, at: "=")
            return sides[0] != "charset"
                || sides.count == 2 && Self.charsets.contains(QuotedString.content(of: sides[1]))
        }
        self = isUTF8 ? Self(essence: parts[0]) : .other
    }

    private static let charsets = ["utf-8", "utf8", "us-ascii"]

    private init(essence: String) {
        let names = essence.split(separator: "/", omittingEmptySubsequences: false)
        let isJSON =
            names.count == 2 && !names[0].isEmpty
            && (names[1] == "json" || names[1].hasSuffix("+json"))
        switch essence {
        case "application/cloudevents-batch+json": self = .batch
        case "application/cloudevents+json": self = .cloudEvent
        default: self = isJSON ? .json : .other
        }
    }
}
