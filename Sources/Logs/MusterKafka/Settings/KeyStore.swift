import CLibcurl

/// The content of a keystore or a truststore of Kafka's Java client.
package enum KeyStore {
    case pem([UInt8])
    case pkcs12([UInt8])

    /// Nil for a JKS file. Java recognizes the form of a file by its content, too.
    package init?(_ content: [UInt8]) {
        if content.starts(with: [0xFE, 0xED, 0xFE, 0xED]) { return nil }
        self = content.first == 0x30 ? .pkcs12(content) : .pem(PEMText.lined(content))
    }

    /// The error for a JKS file, with the command that converts it.
    package static func adviceForJKS(_ path: String) -> String {
        "\(path) is a Java keystore (JKS), which only Java can read; convert it: keytool "
            + "-importkeystore -srckeystore \(path) -destkeystore NEW.p12 -deststoretype PKCS12"
    }

    /// The certificates in the PEM form; nil if the password is wrong.
    package func certificates(password: String) -> [UInt8]? {
        switch self {
        case .pem(let content): return content
        case .pkcs12(let content):
            guard let buffer = muster_pkcs12_certificates(content, Int32(content.count), password)
            else { return nil }
            defer { BIO_free(buffer) }
            var start: UnsafeMutablePointer<CChar>?
            let count = muster_bio_content(buffer, &start)
            return Array(UnsafeRawBufferPointer(start: start, count: count))
        }
    }
}
