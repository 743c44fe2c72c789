package import MusterLog

extension RecordView {
    /// False only if no name and no text in the record's JSON contains this text. That is much quicker to find out
    /// than to parse the record.
    package func mayContain(_ text: String) -> Bool {
        guard let value else { return false }
        guard let first = text.utf8.first else { return true }
        return value.indices.contains { place in
            // Any character may be written as an escape.
            value[place] == UInt8(ascii: "\\")
                || value[place] == first && value[place...].starts(with: text.utf8)
        }
    }
}
