internal import CLibmicrohttpd
internal import Glibc

/// A key and a certificate that a server makes for itself, in PEM form.
///
/// Each function owns its handles of GnuTLS, and returns nil if the library fails.
package enum OwnCertificate {
    /// A new key on the curve P-256.
    package static func makeKey() -> [UInt8]? {
        var key: gnutls_x509_privkey_t?
        guard gnutls_x509_privkey_init(&key) == 0 else { return nil }
        defer { gnutls_x509_privkey_deinit(key) }
        guard gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA, 256, 0) == 0 else { return nil }
        return output { gnutls_x509_privkey_export(key, GNUTLS_X509_FMT_PEM, $0, $1) }
    }

    /// A certificate for these host names and addresses, signed by its own key. It does not expire,
    /// because nobody would renew it.
    package static func make(key text: [UInt8], names: [String]) -> [UInt8]? {
        var (key, made): (gnutls_x509_privkey_t?, gnutls_x509_crt_t?)
        guard gnutls_x509_privkey_init(&key) == 0 else { return nil }
        defer { gnutls_x509_privkey_deinit(key) }
        guard gnutls_x509_crt_init(&made) == 0 else { return nil }
        defer { gnutls_x509_crt_deinit(made) }
        guard
            Credentials.withText(text, { gnutls_x509_privkey_import(key, $0, GNUTLS_X509_FMT_PEM) })
                == 0
        else { return nil }
        let serial = (0..<16).map { _ in UInt8.random(in: 1...127) }
        var codes = [
            gnutls_x509_crt_set_version(made, 3),
            gnutls_x509_crt_set_serial(made, serial, serial.count),
            gnutls_x509_crt_set_dn(made, "CN=Muster", nil),
            gnutls_x509_crt_set_key(made, key),
            // The clocks of clients may be behind.
            gnutls_x509_crt_set_activation_time(made, time(nil) - 24 * 3600),
            gnutls_x509_crt_set_expiration_time(made, -1),
            gnutls_x509_crt_set_key_purpose_oid(made, GNUTLS_KP_TLS_WWW_SERVER, 0),
        ]
        for (kind, bytes) in names.map(alternativeName) {
            let adding = UInt32(GNUTLS_FSAN_APPEND)
            codes.append(
                gnutls_x509_crt_set_subject_alt_name(made, kind, bytes, UInt32(bytes.count), adding)
            )
        }
        guard codes.allSatisfy({ $0 >= 0 }),
            gnutls_x509_crt_sign2(made, made, key, GNUTLS_DIG_SHA256, 0) == 0
        else { return nil }
        return output { gnutls_x509_crt_export(made, GNUTLS_X509_FMT_PEM, $0, $1) }
    }

    /// The SHA-256 hash of the public key of a certificate.
    package static func keyHash(of text: [UInt8]) -> [UInt8]? {
        reading(text) { read in
            output { gnutls_x509_crt_get_key_id(read, GNUTLS_KEYID_USE_SHA256.rawValue, $0, $1) }
        }
    }

    /// Gives the first certificate of a PEM text to `body`; nil if the text has none.
    static func reading<Value>(_ text: [UInt8], _ body: (gnutls_x509_crt_t?) -> Value?) -> Value? {
        var read: gnutls_x509_crt_t?
        guard gnutls_x509_crt_init(&read) == 0 else { return nil }
        defer { gnutls_x509_crt_deinit(read) }
        let code = Credentials.withText(text) {
            gnutls_x509_crt_import(read, $0, GNUTLS_X509_FMT_PEM)
        }
        return code == 0 ? body(read) : nil
    }

    private static func alternativeName(_ name: String) -> (gnutls_x509_subject_alt_name_t, [UInt8])
    {
        for (family, size) in [(AF_INET, 4), (AF_INET6, 16)] {
            var address = [UInt8](repeating: 0, count: size)
            if inet_pton(family, name, &address) == 1 { return (GNUTLS_SAN_IPADDRESS, address) }
        }
        return (GNUTLS_SAN_DNSNAME, Array(name.utf8))
    }

    private static func output(
        of write: (UnsafeMutablePointer<UInt8>, UnsafeMutablePointer<Int>) -> Int32
    ) -> [UInt8]? {
        var bytes = [UInt8](repeating: 0, count: 64 << 10)
        var count = bytes.count
        return write(&bytes, &count) >= 0 ? Array(bytes[..<count]) : nil
    }
}
