internal import CLibcurl
internal import MusterCurl

/// The files for `https`. They are read for each connection, so renewed ones are used at once.
package struct TLSFiles: Sendable {
    private var authority: String?
    package private(set) var certificate: String?
    private var key: String?

    /// The authorities of the system, and no certificate of our own.
    package init() {}

    /// - Parameters:
    ///   - authority: a file with the trusted authorities; nil for those of the system.
    ///   - certificate: the agent's certificate and key, for services that require them.
    ///   - key: the key, if it is in another file.
    /// - Throws: an error that names the unusable file.
    package init(authority: String?, certificate: String?, key: String?) throws(LocalProblem) {
        self.authority = authority
        self.certificate = certificate
        self.key = key ?? certificate
        let context = SSL_CTX_new(TLS_client_method())
        defer { SSL_CTX_free(context) }
        // Nobody is asked for the password of a key.
        SSL_CTX_set_default_passwd_cb(context) { _, _, _, _ in 0 }
        if let authority, SSL_CTX_load_verify_locations(context, authority, nil) != 1 {
            throw LocalProblem("\(authority) holds no certificate of an authority")
        }
        guard let certificate, let key = self.key else { return }
        guard SSL_CTX_use_certificate_chain_file(context, certificate) == 1 else {
            throw LocalProblem("\(certificate) holds no certificate")
        }
        guard SSL_CTX_use_PrivateKey_file(context, key, SSL_FILETYPE_PEM) == 1,
            SSL_CTX_check_private_key(context) == 1
        else { throw LocalProblem("\(key) holds no key that belongs to \(certificate)") }
    }

    /// Makes a handshake of OpenSSL offer the agent's certificate, if there is a usable one.
    func offerCertificate(in context: OpaquePointer) {
        guard let certificate, let key else { return }
        SSL_CTX_set_default_passwd_cb(context) { _, _, _, _ in 0 }
        SSL_CTX_use_certificate_chain_file(context, certificate)
        SSL_CTX_use_PrivateKey_file(context, key, SSL_FILETYPE_PEM)
    }

    /// Makes a connection use these files.
    func apply(to curl: CurlHandle) {
        curl.trust(file: authority)
        curl.set(CURLOPT_SSLCERT, certificate)
        curl.set(CURLOPT_SSLKEY, key)
    }
}
