import CLibcurl
package import MusterLog

/// The value of `ssl.cipher.suites` for librdkafka.
///
/// Java lists standard names, such as `TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384`. librdkafka needs those of OpenSSL,
/// and can only choose among the suites of TLS 1.2.
package struct CipherSuites {
    static let property = "ssl.cipher.suites"

    /// Nil if the list has only suites of TLS 1.3.
    package let value: String?
    /// The names without effect, and why; nil if there are none.
    package let warning: String?

    /// - Throws: `badProperty` if OpenSSL knows none of the suites.
    package init(_ list: String) throws(LogError) {
        let names = list.split { ",: ".contains($0) }.map(String.init)
        var (usable, ofVersion13, unknown) = ([String](), [String](), [String]())
        for name in names {
            guard name.hasPrefix("TLS_") || name.hasPrefix("SSL_") else {
                usable.append(name)
                continue
            }
            // OpenSSL keeps the standard names only for TLS 1.3.
            switch String(cString: OPENSSL_cipher_name(name)) {
            case name: ofVersion13.append(name)
            case "(NONE)": unknown.append(name)
            case let translated: usable.append(translated)
            }
        }
        var remarks: [String] = []
        if !unknown.isEmpty {
            remarks.append("OpenSSL does not know \(unknown.joined(separator: ", "))")
        }
        if usable.isEmpty, ofVersion13.isEmpty, let reason = remarks.first {
            throw .badProperty(Self.property, reason: reason)
        }
        if !ofVersion13.isEmpty {
            remarks.append(
                "librdkafka allows all suites of TLS 1.3, not only \(ofVersion13.joined(separator: ", "))"
                    + (usable.isEmpty ? ", and the usual ones of TLS 1.2" : ""))
        }
        value = usable.isEmpty ? nil : usable.joined(separator: ":")
        warning = remarks.isEmpty ? nil : "\(Self.property): " + remarks.joined(separator: "; ")
    }
}
