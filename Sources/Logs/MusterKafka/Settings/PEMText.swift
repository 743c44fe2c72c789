/// Certificates and keys in the PEM form.
package enum PEMText {
    private static let dashes = "-----"

    /// The same text with the lines that OpenSSL needs. Kafka accepts any white space instead, and a
    /// value that is continued with backslashes is a single line.
    package static func lined(_ bytes: [UInt8]) -> [UInt8] {
        let text = String(decoding: bytes, as: UTF8.self)
        let parts = text.split(separator: dashes, omittingEmptySubsequences: false)
        var lines: [String] = []
        for index in parts.indices.dropLast(2)
        where parts[index].hasPrefix("BEGIN") && parts[index + 2].hasPrefix("END") {
            // The headers of an encrypted key already need lines.
            if parts[index + 1].contains(":") { return bytes }
            let name = parts[index].split(whereSeparator: \.isWhitespace).dropFirst()
                .joined(separator: " ")
            let body = Array(parts[index + 1].filter { !$0.isWhitespace })
            lines.append("\(dashes)BEGIN \(name)\(dashes)")
            lines += stride(from: 0, to: body.count, by: 64).map { String(body[$0...].prefix(64)) }
            lines.append("\(dashes)END \(name)\(dashes)")
        }
        return lines.isEmpty ? bytes : Array(lines.map { $0 + "\n" }.joined().utf8)
    }
}
