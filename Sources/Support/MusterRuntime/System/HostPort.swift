/// The host and port of a server.
package struct HostPort: Hashable, Sendable {
    /// A host name or an address, without brackets.
    package let host: String
    package let port: UInt16

    /// - Returns: nil if the host is no name or address, or if the port does not exist.
    package init?(host: some StringProtocol, port: some BinaryInteger) {
        let isForbidden = host.utf8.contains {
            $0 <= 0x20 || $0 >= 0x7F || "/@?#\\[]".utf8.contains($0)
        }
        guard let port = UInt16(exactly: port), !host.isEmpty, !isForbidden else { return nil }
        self.host = String(host)
        self.port = port
    }

    /// Reads `HOST:PORT`, with brackets around an IPv6 address.
    package init?(_ text: String) {
        guard let colon = text.lastIndex(of: ":"),
            let port = UInt16(text[text.index(after: colon)...])
        else { return nil }
        var host = text[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
        } else if host.contains(":") {
            return nil
        }
        self.init(host: host, port: port)
    }

    /// The form that `init(_:)` reads.
    package static func text(_ host: String, _ port: UInt16) -> String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }
}
