internal import MusterRuntime

/// The host and port of a Kafka server: `HOST:PORT`, with brackets around an IPv6 address.
package struct KafkaAddress: Hashable, Sendable {
    package let host: String
    package let port: UInt16

    private init?(_ address: HostPort?) {
        guard let address, address.port > 0 else { return nil }
        (host, port) = (address.host, address.port)
    }

    /// nil if the text is no address.
    package init?(_ text: String) { self.init(HostPort(text)) }

    /// nil if a server cannot have this address.
    init?(host: String, port: Int32) { self.init(HostPort(host: host, port: port)) }
}

extension KafkaAddress: CustomStringConvertible {
    package var description: String { HostPort.text(host, port) }
}
