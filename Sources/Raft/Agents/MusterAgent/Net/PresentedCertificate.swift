internal import CLibcurl
internal import Glibc
internal import MusterCurl
internal import MusterRuntime

/// The certificate that a TLS server presents, whether or not it is valid, and whether or not the server
/// accepts the agent.
///
/// Nothing is verified, so nothing but the handshake is sent, and the result may only serve as a warning.
/// libcurl gives no certificate after a failed handshake. It therefore only opens the connection.
package struct PresentedCertificate: Sendable {
    /// How long it is still valid; negative if it has expired.
    package let timeLeft: Duration
    /// The names in OpenSSL's short form, such as `/O=example/CN=e1`.
    package let subject: String
    package let issuer: String
    /// The subjects and issuers of its whole chain.
    private let namesInChain: [String]
    /// The id of the key that has signed it; empty if it states none.
    private let issuerKey: [UInt8]
    /// The names of the authorities whose clients the server accepts; empty if it does not ask for certificates.
    private let acceptedAuthorities: [String]

    /// Whether this server is known to refuse the other's certificate.
    package func refuses(_ other: Self) -> Bool {
        if acceptedAuthorities.isEmpty { return false }
        let matching = acceptedAuthorities.filter(other.namesInChain.contains)
        // A new authority often has the name of the old one. A server that knows both lists that name twice.
        let isNamesake =
            issuer == other.issuer && !issuerKey.isEmpty && !other.issuerKey.isEmpty
            && issuerKey != other.issuerKey
        return matching.isEmpty || isNamesake && matching == [issuer]
    }

    /// Nil if the server presents none within the limit.
    package static func find(at place: HTTPPlace, limit: Duration, security: TLSFiles) async
        -> Self?
    {
        await BlockingThread.run { ask(place, limit, security) }
    }

    /// Owner of OpenSSL's objects and of the socket: this function, on one thread.
    private static func ask(_ place: HTTPPlace, _ limit: Duration, _ security: TLSFiles) -> Self? {
        let end = ContinuousClock.now + limit
        guard let curl = CurlHandle(url: "http://" + place.authority, limit: limit),
            curl.refusal == nil, curl.connect().code == CURLE_OK,
            let context = SSL_CTX_new(TLS_client_method())
        else { return nil }
        defer {
            SSL_CTX_free(context)
            withExtendedLifetime(curl) {}
        }
        security.offerCertificate(in: context)
        guard let session = SSL_new(context) else { return nil }
        defer { SSL_free(session) }
        guard SSL_set_fd(session, curl.socket) == 1 else { return nil }
        shakeHands(session, on: curl.socket, until: end)
        // The chain begins with the server's own certificate, and belongs to the session.
        guard let chain = SSL_get_peer_cert_chain(session),
            let certificate = OPENSSL_sk_value(chain, 0).map({ OpaquePointer($0) })
        else { return nil }
        var (days, seconds): (Int32, Int32) = (0, 0)
        guard ASN1_TIME_diff(&days, &seconds, nil, X509_get0_notAfter(certificate)) == 1 else {
            return nil
        }
        return Self(
            timeLeft: .seconds(Int(days) * 86400 + Int(seconds)),
            subject: text(of: X509_get_subject_name(certificate)),
            issuer: text(of: X509_get_issuer_name(certificate)),
            namesInChain: items(of: chain).flatMap {
                [text(of: X509_get_subject_name($0)), text(of: X509_get_issuer_name($0))]
            },
            issuerKey: X509_get0_authority_key_id(certificate).map {
                Array(
                    UnsafeBufferPointer(
                        start: ASN1_STRING_get0_data($0), count: Int(ASN1_STRING_length($0))))
            } ?? [],
            acceptedAuthorities: items(of: SSL_get0_peer_CA_list(session)).map(text))
    }

    private static func items(of list: OpaquePointer?) -> [OpaquePointer] {
        (0..<max(0, OPENSSL_sk_num(list))).compactMap { OpaquePointer(OPENSSL_sk_value(list, $0)) }
    }

    /// Returns when the handshake has succeeded or failed, or when the time is over.
    private static func shakeHands(
        _ session: OpaquePointer, on socket: Int32, until end: ContinuousClock.Instant
    ) {
        while true {
            let state = SSL_get_error(session, SSL_connect(session))
            let left = Int32(clamping: Int((end - .now) / .milliseconds(1)))
            guard state == SSL_ERROR_WANT_READ || state == SSL_ERROR_WANT_WRITE, left > 0 else {
                return
            }
            let event = state == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT
            var waited = pollfd(fd: socket, events: Int16(event), revents: 0)
            poll(&waited, 1, left)
        }
    }

    private static func text(of name: OpaquePointer?) -> String {
        var bytes = [CChar](repeating: 0, count: 256)
        X509_NAME_oneline(name, &bytes, Int32(bytes.count))
        return String(
            decoding: bytes.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
}
