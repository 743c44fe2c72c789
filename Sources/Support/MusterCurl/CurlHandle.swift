package import CLibcurl
internal import Glibc

/// One request or one connection of libcurl. All of Muster's clients use it, so they share these settings:
///
/// - Only `http` and `https`, with HTTP/1.1 and TLS 1.2 or later. There are no redirects and no cookies.
/// - No proxy, whatever the environment says. Variables such as `HTTPS_PROXY` are meant for the internet.
/// - One time limit for everything. A name lookup that outlasts it goes on in the background.
/// - Child processes do not inherit the socket, and nobody is asked for the password of a key.
///
/// Owner of libcurl's handle, the headers and the buffer for its error text: this object. Only one thread may
/// use it at a time.
package final class CurlHandle {
    /// libcurl's handle, for its functions that send, receive or run several requests.
    package let raw: UnsafeMutableRawPointer
    /// The first option that libcurl has refused. The handle must not be used then, because that option may
    /// have been a check of the server.
    package private(set) var refusal: String?
    /// The content of the answer so far.
    package private(set) var body: [UInt8] = []
    /// For how many seconds the certificate of the server is still valid; nil before the content of an answer.
    package private(set) var certificateLeft: Int?

    private let errorText = UnsafeMutablePointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
    private var headers: UnsafeMutablePointer<curl_slist>?
    private var headLength = 0
    private let bodyMax: Int
    private static let headMax = 64 * 1024

    /// How a request or a connection has ended.
    package struct Outcome {
        package let code: CURLcode
        /// The HTTP status; 0 if there was no answer.
        package let status: Int
        /// The system's error code if no connection could be made; otherwise nil.
        package let connectionError: Int32?
        package let wasNameFound: Bool
        /// Whether any byte of the request has left.
        package let wasSent: Bool
        /// The error in libcurl's words.
        package let text: String

        /// The system's words for `connectionError`.
        package var connectionErrorText: String? {
            connectionError.map { String(cString: strerror($0)) }
        }
    }

    /// Nil if libcurl has no memory.
    ///
    /// - Parameter bodyMax: a longer answer ends the request with `CURLE_WRITE_ERROR`.
    package init?(url: String, limit: Duration, bodyMax: Int = 0) {
        guard let raw = curl_easy_init() else {
            errorText.deallocate()
            return nil
        }
        self.raw = raw
        self.bodyMax = bodyMax
        errorText.pointee = 0
        // libcurl calls back only while this object runs a request, so it needs no reference of its own.
        let own = Unmanaged.passUnretained(self).toOpaque()
        muster_curl_prepare(raw, Self.takeHead, Self.takeBody, own, errorText)
        set(CURLOPT_URL, url)
        set(CURLOPT_PROTOCOLS_STR, "http,https")
        set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1)
        set(CURLOPT_SSLVERSION, CURL_SSLVERSION_TLSv1_2)
        set(CURLOPT_PROXY, "")
        set(CURLOPT_NOPROXY, "")
        set(CURLOPT_TIMEOUT_MS, limit)
        set(CURLOPT_QUICK_EXIT, 1)
        set(CURLOPT_NOSIGNAL, 1)
        set(CURLOPT_KEYPASSWD, "")
    }

    deinit {
        curl_easy_cleanup(raw)
        curl_slist_free_all(headers)
        errorText.deallocate()
    }

    // MARK: Options

    /// Sets an option that is a number.
    ///
    /// - Parameter isNeeded: false for an option that some builds of libcurl lack.
    package func set(_ option: CURLoption, _ value: Int, isNeeded: Bool = true) {
        let code = muster_curl_set(raw, option, value)
        if isNeeded { check(code) }
    }

    /// Sets an option that is a time in milliseconds. For libcurl, 0 would be no limit, so it is at least 1.
    package func set(_ option: CURLoption, _ limit: Duration) {
        set(option, max(1, Int(limit / .milliseconds(1))))
    }

    /// Sets an option that is a text. libcurl copies it.
    package func set(_ option: CURLoption, _ value: String?) {
        check(muster_curl_set_text(raw, option, value))
    }

    /// Sets an option that is the content of a file, unless that is nil. libcurl copies it.
    package func set(_ option: CURLoption, content: [UInt8]?) {
        if let content { check(muster_curl_set_data(raw, option, content, content.count)) }
    }

    /// Trusts only the authorities in this file or this PEM text. If both are nil, it trusts those of the system.
    package func trust(file: String? = nil, text: [UInt8]? = nil) {
        check(muster_curl_trust(raw, file, text, text?.count ?? 0))
    }

    /// Adds headers to the request, each as `Name: value`.
    package func add(headers lines: [String]) {
        headers = lines.reduce(headers) { curl_slist_append($0, $1) }
        check(muster_curl_set_headers(raw, headers))
    }

    /// Makes the request a POST with this content.
    package func post(_ content: String) {
        set(CURLOPT_POSTFIELDSIZE, content.utf8.count)
        set(CURLOPT_COPYPOSTFIELDS, content)
    }

    private func check(_ code: CURLcode) {
        guard code != CURLE_OK, refusal == nil else { return }
        refusal = "libcurl: \(String(cString: curl_easy_strerror(code)))"
    }

    // MARK: Running

    /// Runs the request, and blocks the thread until it has ended.
    package func perform() -> Outcome { outcome(curl_easy_perform(raw)) }

    /// Only connects, with TLS if the URL says so. It blocks the thread.
    package func connect() -> Outcome {
        set(CURLOPT_CONNECT_ONLY, 1)
        return perform()
    }

    /// The outcome, after libcurl has ended the request with this code.
    package func outcome(_ code: CURLcode) -> Outcome {
        let result = muster_curl_outcome(raw)
        let hasSystemError = code == CURLE_COULDNT_CONNECT && result.error != 0
        let text = errorText.pointee == 0 ? curl_easy_strerror(code) : UnsafePointer(errorText)
        return Outcome(
            code: code, status: result.status,
            connectionError: hasSystemError ? Int32(result.error) : nil,
            wasNameFound: result.lookup != 0, wasSent: result.sent > 0,
            text: text.map { String(cString: $0) } ?? "")
    }

    /// The socket after `connect`.
    package var socket: Int32 { muster_curl_socket(raw) }

    /// The certificate of the server as a PEM text, if `CURLOPT_CERTINFO` was set before `connect`.
    package var serverCertificate: String? {
        muster_curl_certificate(raw).map { String(cString: $0) }
    }

    // libcurl calls these with a `CurlHandle`. Any result but `count` ends the request.

    private static let takeHead: curl_write_callback = { _, _, count, object in
        guard let object else { return 0 }
        let handle = Unmanaged<CurlHandle>.fromOpaque(object).takeUnretainedValue()
        handle.headLength += count
        return handle.headLength <= CurlHandle.headMax ? count : 0
    }

    private static let takeBody: curl_write_callback = { start, _, count, object in
        guard let object else { return 0 }
        let handle = Unmanaged<CurlHandle>.fromOpaque(object).takeUnretainedValue()
        var left = 0
        if handle.body.isEmpty, muster_curl_certificate_left(handle.raw, &left) == 1 {
            handle.certificateLeft = left
        }
        guard handle.body.count + count <= handle.bodyMax else { return 0 }
        handle.body += UnsafeRawBufferPointer(start: start, count: count)
        return count
    }
}
