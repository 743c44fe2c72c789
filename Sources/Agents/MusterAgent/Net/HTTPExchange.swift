internal import CLibcurl
internal import Glibc
internal import MusterModel
internal import MusterRuntime

/// One HTTP/1.1 request and its answer by libcurl, on its own connection, with limits for time and
/// size. For a `tcp` URL it is only the connection.
///
/// No connection is used twice: if the server has closed it meanwhile, libcurl sends the request
/// again, and a change of members must not be repeated blindly.
package struct HTTPExchange: Sendable {
    private let place: HTTPPlace
    private let headers: [String]
    private let body: String?
    private let limit: Duration
    private let security: TLSFiles
    /// Nil: GET, or POST with a body.
    package var method: String?

    /// - Parameters:
    ///   - body: the text to post; nil for a GET.
    ///   - limit: when everything must be finished, from the name lookup to the last byte.
    package init(
        place: HTTPPlace, headers: [String] = [], body: String? = nil, limit: Duration,
        security: TLSFiles = TLSFiles()
    ) {
        self.place = place
        self.headers = headers
        self.body = body
        self.limit = limit
        self.security = security
    }

    private static let headMax = 64 * 1024
    private static let bodyMax = 16 << 20

    /// A complete answer, whatever its status is.
    package struct Answer: Sendable {
        /// 0 for a `tcp` URL.
        package var status: Int
        package var body: [UInt8]
    }

    /// Why there is no complete answer, as a part of a sentence.
    package struct Failure: Error, CustomStringConvertible {
        package let description: String
        /// Whether nothing listens there.
        package var wasRefused = false
    }

    /// Runs the request on its own thread.
    package func run() async throws(Failure) -> Answer { try await BlockingThread.run(exchange) }

    private func exchange() throws(Failure) -> Answer {
        guard let handle = curl_easy_init() else {
            throw Failure(description: "libcurl cannot be used")
        }
        defer { curl_easy_cleanup(handle) }
        if let code = options(of: handle).first(where: { $0 != CURLE_OK }) {
            throw Failure(description: "libcurl: \(String(cString: curl_easy_strerror(code)))")
        }
        let list = headers.reduce(nil) { curl_slist_append($0, $1) }
        defer { curl_slist_free_all(list) }
        let (head, body) = (Received(max: Self.headMax), Received(max: Self.bodyMax))
        var reason = [UInt8](repeating: 0, count: Int(CURL_ERROR_SIZE))
        let result = withExtendedLifetime((head, body)) {
            muster_curl_perform(
                handle, list, Received.take, Unmanaged.passUnretained(head).toOpaque(),
                Unmanaged.passUnretained(body).toOpaque(), &reason)
        }
        if result.code == CURLE_OK { return Answer(status: result.status, body: body.bytes) }
        throw failure(result, String(decoding: reason.prefix { $0 != 0 }, as: UTF8.self))
    }

    private func options(of handle: UnsafeMutableRawPointer) -> [CURLcode] {
        func set(_ option: CURLoption, _ value: Int) -> CURLcode {
            muster_curl_set(handle, option, value)
        }
        func set(_ option: CURLoption, _ value: String?) -> CURLcode {
            muster_curl_set_text(handle, option, value)
        }
        return [
            set(CURLOPT_URL, place.url),
            set(CURLOPT_CONNECT_ONLY, place.scheme == "tcp" ? 1 : 0),
            set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1),
            set(CURLOPT_PROTOCOLS_STR, "http,https"),
            // No proxy, whatever the environment says.
            set(CURLOPT_PROXY, ""),
            body == nil ? CURLE_OK : set(CURLOPT_COPYPOSTFIELDS, body),
            set(CURLOPT_CUSTOMREQUEST, method),
            // 0 would be no limit.
            set(CURLOPT_TIMEOUT_MS, Int(max(1, limit.milliseconds))),
            // When the time is over, a name lookup goes on without us.
            set(CURLOPT_QUICK_EXIT, 1),
            set(CURLOPT_NOSIGNAL, 1),
            set(CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2),
            muster_curl_trust(handle, security.authority, nil, 0),
            set(CURLOPT_SSLCERT, security.certificate),
            set(CURLOPT_SSLKEY, security.key),
            // Nobody is asked for the password of a key.
            set(CURLOPT_KEYPASSWD, ""),
        ]
    }

    private func failure(_ result: muster_curl_result, _ reason: String) -> Failure {
        switch result.code {
        case CURLE_COULDNT_CONNECT where result.error != 0:
            let code = Int32(result.error)
            return Failure(
                description: String(cString: strerror(code)), wasRefused: code == ECONNREFUSED)
        case CURLE_OPERATION_TIMEDOUT where result.lookup == 0:
            return Failure(description: "the name \(place.host) is not looked up in time")
        case CURLE_OPERATION_TIMEDOUT: return Failure(description: "it does not answer in time")
        case CURLE_PEER_FAILED_VERIFICATION:
            // The reason begins with "SSL: " or "SSL certificate problem: ".
            let why = reason.firstRange(of: ": ").map { reason[$0.upperBound...] } ?? reason[...]
            return Failure(description: "its certificate is not trusted: \(why)")
        case CURLE_UNSUPPORTED_PROTOCOL: return Failure(description: "it does not speak HTTP")
        case CURLE_GOT_NOTHING:
            return Failure(description: "it closed the connection without an answer")
        case CURLE_PARTIAL_FILE: return Failure(description: "its answer is cut off")
        case CURLE_WRITE_ERROR: return Failure(description: "its answer is too large")
        default:
            return Failure(
                description: reason.isEmpty
                    ? String(cString: curl_easy_strerror(result.code)) : reason)
        }
    }
}

/// The received bytes of an answer's headers or body. Only the thread of the request uses it.
private final class Received {
    private(set) var bytes: [UInt8] = []
    private let max: Int

    init(max: Int) { self.max = max }

    /// Called by libcurl with an object of this class, which lives longer than the call of
    /// `muster_curl_perform`. Any result but `count` ends the request.
    static let take: curl_write_callback = { start, _, count, object in
        guard let object else { return 0 }
        let received = Unmanaged<Received>.fromOpaque(object).takeUnretainedValue()
        guard received.bytes.count + count <= received.max else { return 0 }
        received.bytes += UnsafeRawBufferPointer(start: start, count: count)
        return count
    }
}
