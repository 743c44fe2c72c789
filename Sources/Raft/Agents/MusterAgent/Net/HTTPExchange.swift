internal import CLibcurl
package import Dispatch
internal import Glibc
internal import MusterCurl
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
        /// Whether the server has replied, but with an untrusted certificate or in another protocol.
        package var hasReplied = false
    }

    /// Runs the request on its own thread.
    package func run() async throws(Failure) -> Answer { try await BlockingThread.run(exchange) }

    /// The same on a serial queue, which is cheaper for frequent requests. The process must ignore SIGPIPE.
    package func run(on queue: DispatchQueue) async throws(Failure) -> Answer {
        try await queue.answer { () throws(Failure) in try exchange() }
    }

    /// For a `tcp` URL: connects, ends its side of the connection, and waits for the server's program.
    ///
    /// - Returns: whether the server has sent anything or closed the connection within `patience`.
    package func knock(for patience: Duration, on queue: DispatchQueue) async throws(Failure)
        -> Bool
    {
        try await queue.answer { () throws(Failure) in
            let curl = try perform().curl
            return withExtendedLifetime(curl) {
                shutdown(curl.socket, Int32(SHUT_WR))
                var wanted = pollfd(fd: curl.socket, events: Int16(POLLIN), revents: 0)
                // A signal that interrupts the wait is no sign of a fault.
                return poll(&wanted, 1, Int32(clamping: Int(patience / .milliseconds(1)))) != 0
            }
        }
    }

    private func exchange() throws(Failure) -> Answer {
        let (curl, status) = try perform()
        return Answer(status: status, body: curl.body)
    }

    private func perform() throws(Failure) -> (curl: CurlHandle, status: Int) {
        guard let curl = CurlHandle(url: place.url, limit: limit, bodyMax: Self.bodyMax) else {
            throw Failure(description: "libcurl cannot be used")
        }
        curl.add(headers: headers)
        if let body { curl.post(body) }
        curl.set(CURLOPT_CUSTOMREQUEST, method)
        security.apply(to: curl)
        if let refusal = curl.refusal { throw Failure(description: refusal) }
        let result = place.scheme == "tcp" ? curl.connect() : curl.perform()
        guard result.code == CURLE_OK else { throw failure(result) }
        return (curl, result.status)
    }

    private func failure(_ result: CurlHandle.Outcome) -> Failure {
        if let text = result.connectionErrorText {
            return Failure(description: text, wasRefused: result.connectionError == ECONNREFUSED)
        }
        let reason = result.text
        switch result.code {
        case CURLE_OPERATION_TIMEDOUT where !result.wasNameFound:
            return Failure(description: "the name \(place.host) is not looked up in time")
        case CURLE_OPERATION_TIMEDOUT: return Failure(description: "it does not answer in time")
        case CURLE_PEER_FAILED_VERIFICATION:
            // The reason begins with "SSL: " or "SSL certificate problem: ".
            let why = reason.firstRange(of: ": ").map { reason[$0.upperBound...] } ?? reason[...]
            return Failure(description: "its certificate is not trusted: \(why)", hasReplied: true)
        case CURLE_UNSUPPORTED_PROTOCOL:
            return Failure(description: "it does not speak HTTP", hasReplied: true)
        case CURLE_GOT_NOTHING:
            return Failure(description: "it closed the connection without an answer")
        case CURLE_PARTIAL_FILE: return Failure(description: "its answer is cut off")
        case CURLE_WRITE_ERROR: return Failure(description: "its answer is too large")
        default: return Failure(description: reason)
        }
    }
}
