internal import MusterRuntime

/// Why an input, another document or one of its values cannot be read. The quarantine record of an
/// input contains this.
package struct JSONReadError: Error, Hashable, Sendable {
    /// What is wrong and what to do, without the place. It is safe to show in a terminal.
    package var sentence: String
    /// The place as a JSON Pointer (RFC 6901); empty for the whole document; nil if the error is
    /// about a record or its headers, or if the document is not JSON. It contains untrusted member
    /// names: use `description` to show it.
    package var pointer: String?
    /// The place as a byte offset, if the document is not JSON and simdjson tells where; nil otherwise.
    package var offset: Int?
    /// Whether a member or a word is unknown, for instance because a later version has written it.
    package var isUnknown = false

    package init(sentence: String, pointer: String? = nil, offset: Int? = nil) {
        self.sentence = sentence
        self.pointer = pointer
        self.offset = offset
    }
}

extension JSONReadError: CustomStringConvertible {
    /// The place and the sentence. They are safe to show in a terminal.
    package var description: String {
        if let offset { return "at byte \(offset): \(sentence)" }
        guard let pointer, !pointer.isEmpty else { return sentence }
        return "at \(JSONExcerpt.escaped(pointer, charactersMax: 200)): \(sentence)"
    }
}

/// Makes untrusted text safe for messages.
package enum JSONExcerpt {
    /// The first code points of a text in quotes, escaped.
    package static func quoted(_ text: String, charactersMax: Int = 60) -> String {
        "\"\(escaped(text, charactersMax: charactersMax))\""
    }

    /// The first code points of a text. Quotes, backslashes and everything that can control a
    /// terminal are escaped.
    package static func escaped(_ text: String, charactersMax: Int) -> String {
        let start = text.unicodeScalars.prefix(charactersMax)
        let rest = start.endIndex < text.unicodeScalars.endIndex ? "…" : ""
        return EscapedText.escape(String(start)).unicodeScalars.map {
            $0 == "\"" ? "\\\"" : String($0)
        }.joined() + rest
    }
}
