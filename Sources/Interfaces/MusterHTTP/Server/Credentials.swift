internal import CLibmicrohttpd
internal import MusterRuntime
internal import Synchronization

/// The certificate and the key of the server, and the authorities for clients, in the form that
/// GnuTLS uses.
///
/// Owner of the handle: this object. The server keeps a reference for each connection that uses it.
/// Thread: any, because the credentials do not change. This justifies `@unchecked Sendable`.
final class Credentials: @unchecked Sendable {
    private let handle: gnutls_certificate_credentials_t
    /// When the certificate expires, in seconds since 1970; nil: never.
    let end: Int64?

    /// - Returns: nil if a certificate or the key cannot be used, or if they do not belong together.
    init?(_ security: HTTPSettings.Security) {
        var made: gnutls_certificate_credentials_t?
        guard gnutls_certificate_allocate_credentials(&made) == 0, let made else { return nil }
        handle = made
        end = ServedCertificates.end(of: security.certificate)
        let isUsable = Self.withText(security.certificate) { certificate in
            Self.withText(security.key) { key in
                gnutls_certificate_set_x509_key_mem(made, certificate, key, GNUTLS_X509_FMT_PEM)
                    >= 0
            }
        }
        guard isUsable else { return nil }
        if let authorities = security.authorities {
            let count = Self.withText(authorities) {
                gnutls_certificate_set_x509_trust_mem(made, $0, GNUTLS_X509_FMT_PEM)
            }
            if count <= 0 { return nil }
        }
    }

    deinit { gnutls_certificate_free_credentials(handle) }

    /// GnuTLS copies the text.
    static func withText<Answer>(
        _ bytes: [UInt8], _ body: (UnsafePointer<gnutls_datum_t>) -> Answer
    ) -> Answer {
        var bytes = bytes
        return bytes.withUnsafeMutableBufferPointer { buffer in
            var text = gnutls_datum_t(data: buffer.baseAddress, size: UInt32(buffer.count))
            return body(&text)
        }
    }

    /// Sets the credentials of a new connection, whose handshake has not begun.
    func use(for connection: OpaquePointer) {
        guard let session = muster_http_session(connection) else { return }
        gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, UnsafeMutableRawPointer(handle))
    }
}

/// The credentials for new connections. They change when the files of the server change.
final class CurrentCredentials: Sendable {
    private let settings: HTTPSettings
    private let state: Mutex<State>

    private struct State {
        var security: HTTPSettings.Security
        var credentials: Credentials
        /// Content that cannot be used, and how often it was found.
        var rejected: HTTPSettings.Security?
        var rejections = 0
        /// The last warning about the end of the certificate.
        var warning: String?
    }

    /// - Returns: nil if the certificates or the key cannot be used.
    init?(_ security: HTTPSettings.Security, _ settings: HTTPSettings) {
        guard let credentials = Credentials(security) else { return nil }
        self.settings = settings
        state = Mutex(State(security: security, credentials: credentials))
    }

    var value: Credentials { state.withLock { $0.credentials } }

    /// Makes the end of the certificate known, and warns of it whenever the number of days changes.
    func noteEnd(at address: ListenAddress) {
        ServedCertificates.note(value.end, at: address)
        let warning = value.end.flatMap { end in
            ServedCertificates.warning(
                about: "the certificate of \(address)",
                secondsLeft: end - SystemClock.wallMilliseconds() / 1000)
        }
        let before = state.withLock { exchange(&$0.warning, with: warning) }
        if let warning, warning != before { settings.logger.warning(warning) }
    }

    /// Uses the files if they have changed. Another program may be replacing them one by one, so a
    /// problem is reported only if the next call finds the same content.
    func renew() {
        // A missing file may be about to be replaced, too.
        guard let found = try? settings.readSecurity?() else { return }
        if state.withLock({ $0.security == found }) { return }
        if let credentials = Credentials(found) {
            state.withLock { $0 = State(security: found, credentials: credentials) }
            settings.logger.notice("the server uses its new certificate")
            return
        }
        let rejections = state.withLock { state in
            state.rejections = state.rejected == found ? state.rejections + 1 : 1
            state.rejected = found
            return state.rejections
        }
        if rejections == 2 {
            settings.logger.warning(
                "the new certificate or its key cannot be used, so the server keeps the old ones")
        }
    }
}
