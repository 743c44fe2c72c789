import Glibc
package import MusterLog

extension RecordView {
    /// False only if no name and no text in the record's JSON contains this text. That is much quicker to find out
    /// than to parse the record.
    package func mayContain(_ text: String) -> Bool {
        guard let value, let start = value.baseAddress else { return false }
        // Any character may be written as an escape.
        if memchr(start, Int32(UInt8(ascii: "\\")), value.count) != nil { return true }
        var text = text
        return text.withUTF8 { wanted in
            guard let first = wanted.first, let bytes = wanted.baseAddress else { return true }
            var (place, rest) = (start, value.count - wanted.count + 1)
            while rest > 0, let found = UnsafeRawPointer(memchr(place, Int32(first), rest)) {
                if memcmp(found, bytes, wanted.count) == 0 { return true }
                rest -= found + 1 - place
                place = found + 1
            }
            return false
        }
    }
}
