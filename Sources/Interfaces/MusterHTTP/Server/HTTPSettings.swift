package import MusterRuntime

/// The address of a server, and its limits.
package struct HTTPSettings: Sendable {
    /// The certificates and the key, in PEM form.
    package struct Security: Hashable, Sendable {
        package var certificate: [UInt8]
        package var key: [UInt8]
        /// The certificates of the authorities that must have issued the certificates of clients;
        /// nil: clients need no certificate.
        package var authorities: [UInt8]?

        package init(certificate: [UInt8], key: [UInt8], authorities: [UInt8]? = nil) {
            self.certificate = certificate
            self.key = key
            self.authorities = authorities
        }
    }

    package var address: ListenAddress
    /// nil: the server does not use TLS.
    package var security: Security?
    /// Reads the certificates and the key again, so that renewed ones are used without a restart;
    /// nil: they do not change.
    package var readSecurity: (@Sendable () throws -> Security?)?
    /// For problems with renewed certificates.
    package var logger = Logger.silent
    /// The maximum number of open connections. Some of them are reserved for prompt responses.
    package var connectionsMax = 4096
    /// Whether known clients claim their connections, so that all others may be closed to make room.
    package var expectsClaims = false

    /// The maximum size of a request body, in bytes.
    package var bodyMax = 64 << 10
    /// The time limit for receiving a request.
    static let requestTimeMax: Duration = .seconds(15)
    /// The time limit for sending a whole response to a client that has claimed its connection.
    static let responseTimeMax: Duration = .seconds(60)
    /// How long a connection may stay open between two requests.
    package var idleTime = Self.idleTimeDefault
    /// Longer than the minute after which most load balancers drop a connection themselves.
    package static let idleTimeDefault: Duration = .seconds(75)
    /// The maximum size of the address in a request, and of all headers, in bytes.
    static let headMax = 16 << 10
    /// The memory of a connection, in bytes. A request that does not fit into it gets an error from
    /// the library.
    package var connectionMemory = 128 << 10

    package init(address: ListenAddress) { self.address = address }
}

/// Why a server cannot start.
package struct HTTPServerError: Error, CustomStringConvertible {
    package let description: String
    /// Whether the port is already in use.
    package let isTaken: Bool
    /// Whether this machine does not have the address.
    let isMissing: Bool

    init(_ description: String, isTaken: Bool = false, isMissing: Bool = false) {
        self.description = description
        self.isTaken = isTaken
        self.isMissing = isMissing
    }
}
