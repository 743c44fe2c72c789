import CLibcurl
import MusterCurl

/// One request over HTTPS. Only the thread of `Connections` uses it.
struct Transfer {
    let curl: CurlHandle
    let order: Order
    private let hasProxy: Bool

    /// What to post, and who waits for the answer.
    struct Order: Sendable {
        let id: UInt64
        let server: String
        let path: String
        let json: String
        let limit: Duration
        let completion: @Sendable (Outcome) -> Void
    }

    enum Outcome: Sendable {
        case answered(status: Int, body: [UInt8])
        /// If the request was sent, it may still have an effect.
        case failed(String, wasSent: Bool)
    }

    /// Enough for the largest record with all its bytes escaped.
    private static let bodyMax = 64 << 20
    private static let connectLimit = Duration.seconds(3)

    /// - Returns: nil if libcurl lacks an option. Nothing is sent without the checks of the server.
    init?(_ order: Order, _ credential: Credential) {
        let url = order.server + order.path
        guard let curl = CurlHandle(url: url, limit: order.limit, bodyMax: Self.bodyMax) else {
            return nil
        }
        (self.curl, self.order, hasProxy) = (curl, order, credential.proxy != nil)
        let token = credential.token.map { ["Authorization: Bearer \($0)"] } ?? []
        curl.add(headers: ["Content-Type: application/json", "Expect:", "Accept:"] + token)
        curl.post(order.json)
        curl.set(CURLOPT_CONNECTTIMEOUT_MS, Self.connectLimit)
        curl.set(CURLOPT_PROXY, credential.proxy ?? "")
        secure(with: credential)
        guard curl.refusal == nil else { return nil }
    }

    /// A fingerprint takes the place of the authority and the host name. libcurl compares it before it
    /// sends anything.
    private func secure(with credential: Credential) {
        let needsAuthority = credential.fingerprints.isEmpty || credential.authority != nil
        let fingerprints = credential.fingerprints.joined(separator: ";")
        // An authority may be renewed, and libcurl would keep its file for a day.
        curl.set(CURLOPT_CA_CACHE_TIMEOUT, 5, isNeeded: false)
        curl.set(CURLOPT_PINNEDPUBLICKEY, fingerprints.isEmpty ? nil : fingerprints)
        curl.set(CURLOPT_SSL_VERIFYPEER, needsAuthority ? 1 : 0)
        curl.set(CURLOPT_SSL_VERIFYHOST, needsAuthority ? 2 : 0)
        if needsAuthority {
            curl.trust(file: credential.authority)
        } else {
            curl.set(CURLOPT_CAINFO, nil)
        }
        curl.set(CURLOPT_SSLCERT, credential.certificate)
        curl.set(CURLOPT_SSLKEY, credential.key)
    }

    /// Whether the server has answered that it does not know the credential.
    var isUnknownToServer: Bool { curl.outcome(CURLE_OK).status == 401 }

    /// The outcome, after libcurl has ended the request with this code.
    func outcome(_ code: CURLcode) -> Outcome {
        let result = curl.outcome(code)
        if code == CURLE_OK { return .answered(status: result.status, body: curl.body) }
        let cause =
            switch code {
            case CURLE_COULDNT_CONNECT where hasProxy:
                "the proxy of the credential cannot be reached (\(result.text))"
            // The words of libcurl may have the whole URL, with its password.
            case CURLE_COULDNT_RESOLVE_PROXY:
                "the proxy of the credential has no known host, or no valid port"
            case CURLE_OPERATION_TIMEDOUT: "the time limit has passed"
            case CURLE_SSL_PINNEDPUBKEYNOTMATCH:
                "the server's key does not have the fingerprint of the credential"
            case CURLE_PEER_FAILED_VERIFICATION: Self.reason(ofDistrust: result.text)
            case CURLE_SSL_CONNECT_ERROR:
                "the TLS handshake has failed: the server went away, or does not use TLS (\(result.text))"
            default: result.connectionErrorText ?? result.text
            }
        return .failed(cause, wasSent: result.wasSent)
    }

    /// Why the certificate of the server was not accepted, from the words of libcurl and OpenSSL.
    private static func reason(ofDistrust said: String) -> String {
        if said.contains("expired") {
            return "the server's certificate has expired; renew it there"
        }
        if said.contains("not yet valid") {
            return "the server's certificate is not valid yet; check the clocks of both machines"
        }
        if said.contains("subject name") {
            return "the server's certificate is for another name than the one in --log (\(said))"
        }
        return "the credential needs the server's fingerprint or authority (\(said))"
    }
}
