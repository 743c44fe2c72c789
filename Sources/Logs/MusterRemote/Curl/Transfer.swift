import CLibcurl
import Glibc
import MusterModel

/// One request over HTTPS.
///
/// Owner of the handle, the headers and the buffer: this object. Thread: that of `Connections`.
final class Transfer {
    let handle: UnsafeMutableRawPointer
    let order: Order
    private let hasProxy: Bool
    private let headers: UnsafeMutablePointer<curl_slist>?
    private let reason = UnsafeMutablePointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
    private var body: [UInt8] = []
    /// For how many seconds the certificate of the server is still valid; nil before its answer.
    private(set) var certificateLeft: Int?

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
        guard let handle = curl_easy_init() else { return nil }
        self.handle = handle
        self.order = order
        hasProxy = credential.proxy != nil
        let token = credential.token.map { ["Authorization: Bearer \($0)"] } ?? []
        headers = (["Content-Type: application/json", "Expect:", "Accept:"] + token)
            .reduce(nil) { curl_slist_append($0, $1) }
        reason.pointee = 0
        let own = Unmanaged.passUnretained(self).toOpaque()
        muster_curl_prepare(handle, headers, Self.take, own, reason)
        guard (options + proxy(credential) + security(credential)).allSatisfy({ $0 == CURLE_OK })
        else { return nil }
    }

    deinit {
        curl_easy_cleanup(handle)
        curl_slist_free_all(headers)
        reason.deallocate()
    }

    private var options: [CURLcode] {
        [
            set(CURLOPT_URL, order.server + order.path),
            set(CURLOPT_POSTFIELDSIZE, order.json.utf8.count),
            set(CURLOPT_COPYPOSTFIELDS, order.json),
            set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1),
            set(CURLOPT_TIMEOUT_MS, Int(order.limit.milliseconds)),
            set(CURLOPT_CONNECTTIMEOUT_MS, Int(Self.connectLimit.milliseconds)),
            // A name lookup that hangs must not hold up the other requests.
            set(CURLOPT_QUICK_EXIT, 1),
            set(CURLOPT_NOSIGNAL, 1),
        ]
    }

    /// Variables such as `HTTPS_PROXY` do not count. They are meant for the internet, and are set for a whole machine.
    private func proxy(_ credential: Credential) -> [CURLcode] {
        [set(CURLOPT_PROXY, credential.proxy ?? ""), set(CURLOPT_NOPROXY, "")]
    }

    /// A fingerprint takes the place of the authority and the host name. libcurl compares it before it
    /// sends anything.
    private func security(_ credential: Credential) -> [CURLcode] {
        let needsAuthority = credential.fingerprints.isEmpty || credential.authority != nil
        let fingerprints = credential.fingerprints.joined(separator: ";")
        // An authority may be renewed, and libcurl would keep its file for a day. Some builds have no such cache.
        _ = set(CURLOPT_CA_CACHE_TIMEOUT, 5)
        return [
            set(CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2),
            set(CURLOPT_PINNEDPUBLICKEY, fingerprints.isEmpty ? nil : fingerprints),
            set(CURLOPT_SSL_VERIFYPEER, needsAuthority ? 1 : 0),
            set(CURLOPT_SSL_VERIFYHOST, needsAuthority ? 2 : 0),
            set(CURLOPT_CAINFO, nil),
            needsAuthority ? muster_curl_trust(handle, credential.authority, nil, 0) : CURLE_OK,
            set(CURLOPT_SSLCERT, credential.certificate),
            set(CURLOPT_SSLKEY, credential.key),
            set(CURLOPT_KEYPASSWD, ""),
        ]
    }

    private func set(_ option: CURLoption, _ value: Int) -> CURLcode {
        muster_curl_set(handle, option, value)
    }

    private func set(_ option: CURLoption, _ value: String?) -> CURLcode {
        muster_curl_set_text(handle, option, value)
    }

    /// Whether the server has answered that it does not know the credential.
    var isUnknownToServer: Bool { muster_curl_outcome(handle, CURLE_OK).status == 401 }

    /// The outcome, after libcurl has ended the request with this code.
    func outcome(_ code: CURLcode) -> Outcome {
        let result = muster_curl_outcome(handle, code)
        if code == CURLE_OK { return .answered(status: result.status, body: body) }
        let said = String(
            cString: reason.pointee == 0 ? curl_easy_strerror(code) : UnsafePointer(reason))
        let cause =
            switch code {
            case CURLE_COULDNT_CONNECT where hasProxy:
                "the proxy of the credential cannot be reached (\(said))"
            // The words of libcurl may have the whole URL, with its password.
            case CURLE_COULDNT_RESOLVE_PROXY:
                "the proxy of the credential has no known host, or no valid port"
            case CURLE_COULDNT_CONNECT where result.error != 0:
                String(cString: strerror(Int32(result.error)))
            case CURLE_OPERATION_TIMEDOUT: "the time limit has passed"
            case CURLE_SSL_PINNEDPUBKEYNOTMATCH:
                "the server's key does not have the fingerprint of the credential"
            case CURLE_PEER_FAILED_VERIFICATION: Self.reason(ofDistrust: said)
            case CURLE_SSL_CONNECT_ERROR: "there is no TLS at this address (\(said))"
            default: said
            }
        return .failed(cause, wasSent: result.sent > 0)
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

    /// Any result but `count` ends the request.
    private static let take: curl_write_callback = { start, _, count, object in
        guard let object else { return 0 }
        let transfer = Unmanaged<Transfer>.fromOpaque(object).takeUnretainedValue()
        var left = 0
        if transfer.body.isEmpty, muster_curl_certificate_left(transfer.handle, &left) == 1 {
            transfer.certificateLeft = left
        }
        transfer.body += UnsafeRawBufferPointer(start: start, count: count)
        return transfer.body.count <= Transfer.bodyMax ? count : 0
    }
}
