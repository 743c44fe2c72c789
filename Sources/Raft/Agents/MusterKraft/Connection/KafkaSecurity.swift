/// How a client reaches Kafka: without or with TLS, and as which user.
package struct KafkaSecurity: Hashable, Sendable {
    package var isEncrypted = false
    /// The trusted authorities in the PEM form; nil for those of the system.
    package var authorities: [UInt8]?
    package var certificate: Certificate?
    /// Whether the server's certificate must name the host.
    package var checksHost = true
    package var login: KafkaLogin?

    /// The client's certificate and key.
    package struct Certificate: Hashable, Sendable {
        package var content: [UInt8]
        /// The key, if it is separate.
        package var key: [UInt8]?
        package var password: String?
        /// Whether the content is a PKCS #12 file and not in the PEM form.
        package var isPKCS12: Bool
    }

    /// Neither TLS nor a user.
    package init() {}
}
