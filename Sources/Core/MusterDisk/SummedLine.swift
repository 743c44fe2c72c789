package import MusterFormat
import MusterLog
import MusterValues

/// A line of a local file with a checksum: the first 16 hex digits of the SHA-256 of the following
/// document, a space, a JSON document without line breaks, a line feed.
package enum SummedLine {
    private static let sumLength = 16

    /// The line with the content and its checksum.
    package static func encode(_ content: some WireForm) -> [UInt8] {
        let json = content.json(capacity: 256)
        return Array(sum(of: json).utf8) + [UInt8(ascii: " ")] + json + [UInt8(ascii: "\n")]
    }

    /// The content of a line; nil if it is incomplete, damaged or of an unknown kind.
    package static func decode<Content: WireForm>(
        _ line: ArraySlice<UInt8>, _ reader: JSONReader = JSONReader()
    ) -> Content? {
        guard line.count > sumLength + 2, line.last == UInt8(ascii: "\n") else { return nil }
        let space = line.startIndex + sumLength
        let json = Array(line[(space + 1)...].dropLast())
        guard line[space] == UInt8(ascii: " "), line[..<space].elementsEqual(sum(of: json).utf8)
        else { return nil }
        // A line of an unknown kind counts like a damaged one.
        return try? reader.read(json, .input, Content.init(reading:))
    }

    private static func sum(of json: [UInt8]) -> Substring {
        SHA256.hash(of: json).description.prefix(sumLength)
    }
}
