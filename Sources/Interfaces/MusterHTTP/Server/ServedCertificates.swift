internal import CLibmicrohttpd
internal import Glibc
internal import Synchronization

/// When the certificates expire with which this process serves HTTPS.
package enum ServedCertificates {
    private static let known = Mutex<[String: Int64]>([:])

    /// From how many days before the end people are warned.
    package static let warningDays = 21

    /// The end in seconds since 1970, for each address that has a certificate with an end.
    package static var ends: [(address: String, end: Int64)] {
        known.withLock { $0 }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// What a person has to know about the certificate that ends first; nil if none ends soon.
    package static var warning: (sentence: String, hasExpired: Bool)? {
        guard let (address, end) = ends.min(by: { $0.end < $1.end }) else { return nil }
        let left = end - Int64(time(nil))
        return warning(about: "the certificate of \(address)", secondsLeft: left).map {
            ($0, left <= 0)
        }
    }

    /// The sentence about a client's certificate, from its PEM file; nil if it does not end soon.
    package static func warning(aboutClientFile path: String) -> String? {
        var file = gnutls_datum_t()
        guard gnutls_load_file(path, &file) == 0 else { return nil }
        defer { free(file.data) }
        let text = Array(UnsafeBufferPointer(start: file.data, count: Int(file.size)))
        return end(of: text).flatMap { state(secondsLeft: $0 - Int64(time(nil))) }.map {
            "the certificate of the credential \($0); renew it"
        }
    }

    /// The sentence about a server's certificate; nil if it does not end soon.
    package static func warning(about name: String, secondsLeft: Int64) -> String? {
        state(secondsLeft: secondsLeft).map {
            "\(name) \($0); renew it, and the server uses the new files without a restart"
        }
    }

    private static func state(secondsLeft: Int64) -> String? {
        let days = secondsLeft / 86_400
        if days >= warningDays { return nil }
        return switch days {
        case _ where secondsLeft <= 0: "has expired"
        case 0: "expires within a day"
        case 1: "expires in 1 day"
        default: "expires in \(days) days"
        }
    }

    static func note(_ end: Int64?, at address: ListenAddress) {
        known.withLock { $0["\(address)"] = end }
    }

    /// The end of the first certificate in a PEM text; nil if it has none.
    static func end(of text: [UInt8]) -> Int64? {
        let end =
            OwnCertificate.reading(text) { Int64(gnutls_x509_crt_get_expiration_time($0)) } ?? -1
        // RFC 5280 writes the year 9999 for a certificate without an end.
        return end < 0 || end >= 253_370_764_800 ? nil : end
    }
}
