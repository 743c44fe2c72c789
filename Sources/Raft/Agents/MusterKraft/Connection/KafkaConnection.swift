internal import CLibcurl
internal import Glibc
internal import MusterCurl
internal import MusterModel

/// A connection to one Kafka server by libcurl, which brings TLS. Each call blocks its thread until
/// there is an answer or the time is over. Only one thread may use it.
final class KafkaConnection {
    private let curl: CurlHandle
    private let address: KafkaAddress
    /// When everything must be finished.
    private let end: ContinuousClock.Instant
    private var number: Int32 = 0
    private(set) var abilities = KafkaAbilities()

    private static let answerMax = 16 << 20
    private static let client = "muster"

    /// Connects, asks which requests the server understands, and logs in.
    init(
        to address: KafkaAddress, _ security: KafkaSecurity, limit: Duration
    ) throws(KafkaProblem) {
        let url = "\(security.isEncrypted ? "https" : "http")://\(address)"
        guard let curl = CurlHandle(url: url, limit: limit) else {
            throw .failed("libcurl cannot be used")
        }
        self.curl = curl
        self.address = address
        end = .now + limit
        try connect(security)
        abilities = try KafkaAbilities(asking: self)
        if let login = security.login { try logIn(login) }
    }

    private func connect(_ security: KafkaSecurity) throws(KafkaProblem) {
        apply(security)
        if let refusal = curl.refusal { throw .failed(refusal) }
        let result = curl.connect()
        if let text = result.connectionErrorText {
            throw result.connectionError == ECONNREFUSED ? .absent(text) : .failed(text)
        }
        switch result.code {
        case CURLE_OK: return
        case CURLE_OPERATION_TIMEDOUT: throw .silent("it does not answer in time")
        case CURLE_SSL_CONNECT_ERROR:
            throw .refused(
                .accessRefused, "no TLS connection is possible (security.protocol): \(result.text)")
        case CURLE_PEER_FAILED_VERIFICATION:
            throw .refused(.certificateInvalid, "its certificate is not trusted: \(result.text)")
        default: throw .failed(result.text)
        }
    }

    private func apply(_ security: KafkaSecurity) {
        curl.set(CURLOPT_SSL_ENABLE_ALPN, 0)
        curl.set(CURLOPT_SSL_VERIFYHOST, security.checksHost ? 2 : 0)
        curl.trust(text: security.authorities)
        guard let certificate = security.certificate else { return }
        curl.set(CURLOPT_SSLCERTTYPE, certificate.isPKCS12 ? "P12" : "PEM")
        curl.set(CURLOPT_SSLCERT_BLOB, content: certificate.content)
        if !certificate.isPKCS12 {
            curl.set(CURLOPT_SSLKEY_BLOB, content: certificate.key ?? certificate.content)
        }
        curl.set(CURLOPT_KEYPASSWD, certificate.password ?? "")
    }

    private func logIn(_ login: KafkaLogin) throws(KafkaProblem) {
        let mechanism = login.mechanism.rawValue
        var offer = try call(.saslHandshake) { $0.oldText(mechanism) }
        if try offer.number() != KafkaError.none {
            let count: Int32 = try offer.number()
            var known: [String] = []
            for _ in 0..<min(max(0, count), 16) { known.append(try offer.oldText() ?? "") }
            throw .refused(
                .accessRefused,
                "it does not accept sasl.mechanism \(mechanism), only "
                    + known.joined(separator: ", "))
        }
        try login.run { message throws(KafkaProblem) in
            var answer = try call(.saslAuthenticate) { request in
                request.data(message)
                request.end()
            }
            let code: Int16 = try answer.number()
            let reason = try answer.text()
            if code != KafkaError.none {
                throw .refused(
                    .accessRefused,
                    "it refuses the login of \(login.name): \(reason ?? "error \(code)")")
            }
            return try answer.data() ?? []
        }
    }

    // MARK: Requests

    /// Sends a request and returns the answer's fields.
    func call(
        _ request: KafkaRequest, _ write: (inout RequestWriter) -> Void
    ) throws(KafkaProblem) -> AnswerBytes {
        number += 1
        var message = RequestWriter()
        message.number(request.key)
        message.number(request.version)
        message.number(number)
        message.oldText(Self.client)
        if request.isFlexible { message.end() }
        write(&message)
        var length = RequestWriter()
        length.number(Int32(message.bytes.count))
        try send(length.bytes + message.bytes)
        var head = AnswerBytes(try receive(4))
        let size: Int32 = try head.number()
        guard size >= 4, size <= Self.answerMax else {
            throw .unknown("it does not speak Kafka's protocol")
        }
        var answer = AnswerBytes(try receive(Int(size)))
        guard try answer.number() == number else {
            throw .unknown("it answers another request than the last one")
        }
        if request.isFlexible, request != .apiVersions { try answer.end() }
        return answer
    }

    var left: Duration { max(.zero, end - .now) }

    private func send(_ bytes: [UInt8]) throws(KafkaProblem) {
        var done = 0
        while done < bytes.count {
            var count = 0
            let rest = Array(bytes[done...])
            let code = curl_easy_send(curl.raw, rest, rest.count, &count)
            done += count
            if code == CURLE_AGAIN {
                try wait(for: Int16(POLLOUT))
            } else if code != CURLE_OK {
                throw .unknown("the connection was closed before the request was sent")
            }
        }
    }

    private func receive(_ count: Int) throws(KafkaProblem) -> [UInt8] {
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: min(count, 64 * 1024))
        while bytes.count < count {
            var received = 0
            let code = curl_easy_recv(
                curl.raw, &chunk, min(chunk.count, count - bytes.count), &received)
            if code == CURLE_AGAIN {
                try wait(for: Int16(POLLIN))
            } else if code != CURLE_OK || received == 0 {
                throw .unknown(
                    "it closed the connection without an answer; it may expect TLS or a login "
                        + "(security.protocol)")
            }
            bytes += chunk[..<received]
        }
        return bytes
    }

    private func wait(for event: Int16) throws(KafkaProblem) {
        let left = left.milliseconds
        if left == 0 { throw .silent("it does not answer in time") }
        var state = pollfd(fd: curl.socket, events: event, revents: 0)
        // An interrupted wait is repeated by the caller.
        _ = poll(&state, 1, Int32(clamping: left))
    }
}
