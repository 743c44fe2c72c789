internal import MusterRuntime

/// The address and the port on which a server listens.
package struct ListenAddress: Hashable, Sendable, CustomStringConvertible {
    /// A host name or an address, without brackets.
    package let host: String
    /// 0: any free port.
    package var port: UInt16

    package init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }

    /// Reads `HOST:PORT`, `[ADDRESS]:PORT`, or only a port, which then belongs to 127.0.0.1.
    ///
    /// - Returns: nil for other texts.
    package init?(_ text: String) {
        if let port = UInt16(text) {
            self.init(host: "127.0.0.1", port: port)
            return
        }
        guard let address = HostPort(text) else { return nil }
        self.init(host: address.host, port: address.port)
    }

    /// Whether only programs on this machine can reach the address.
    package var isLocal: Bool {
        host == "localhost"
            || ["127.0.0.0/8", "::1"].contains { AddressRange($0)?.contains(host) == true }
    }

    package var description: String { HostPort.text(host, port) }
}
