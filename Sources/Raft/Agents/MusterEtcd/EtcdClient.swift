package import MusterAgent
internal import MusterModel
internal import MusterWire
internal import Synchronization

/// A client for etcd's v3 API as JSON over HTTP. Each call has a time limit.
///
/// 64-bit numbers are strings of digits, as protocol buffers define it for JSON.
package final class EtcdClient: Sendable {
    private let limit: Duration
    private let security: TLSFiles
    private let credentials: EtcdCredentials?
    private let token = Mutex<String?>(nil)
    private let known: Mutex<[String]>
    /// Who must answer at the URL of the node's own server.
    let own = Mutex(OwnServer())
    /// The disks of new members by their peer URLs, if etcd had no space for this.
    let expected = Mutex<[String: EtcdBinding]>([:])

    /// Why a call failed.
    package enum Problem: Error, Hashable {
        /// Nothing listens there, so nothing was sent.
        case unreachable(String)
        /// etcd refused the call, with a code and a message.
        case refused(code: Int, String)
        /// There is no valid answer, so the effect is unknown.
        case garbled(String)
        /// The answer is not from the node's own server. The effect is unknown.
        case wrongServer(String, advice: String)

        /// Whether the server has not answered within the time limit.
        var isTimeout: Bool {
            guard case .garbled(let reason) = self else { return false }
            return reason.hasSuffix("it does not answer in time")
        }
    }

    /// - Parameters:
    ///   - limit: the time limit of a call.
    ///   - others: client URLs of other members.
    package init(
        limit: Duration, security: TLSFiles = TLSFiles(), credentials: EtcdCredentials? = nil,
        others: [String] = []
    ) {
        known = Mutex(others)
        self.limit = limit
        self.security = security
        self.credentials = credentials
    }

    /// Calls a method of the API and reads its answer.
    ///
    /// - Parameters:
    ///   - path: for example `cluster/member/list`.
    ///   - isChecked: whether the node's own server must have answered, if the URL is its URL.
    ///   - write: writes the members of the request.
    func call<Answer>(
        _ url: String, _ path: String, isChecked: Bool = true,
        write: (inout JSONWriter) -> Void = { _ in },
        read: (inout JSONObject) throws(JSONReadError) -> Answer
    ) async throws(Problem) -> Answer {
        let body = JSONWriter.document { $0.object(write) }
        let bytes = try await post(url, path, body)
        if isChecked { try check(try Self.parse(bytes, Self.source), at: url) }
        return try Self.parse(bytes, read)
    }

    /// Calls a method whose answer has no content of interest.
    func call(
        _ url: String, _ path: String, write: (inout JSONWriter) -> Void
    ) async throws(Problem) {
        try await call(url, path, write: write) { _ throws(JSONReadError) in }
    }

    /// Sends a request with a token, and again with a new token if it was refused. Tokens expire,
    /// and a restart of the member invalidates them.
    private func post(
        _ url: String, _ path: String, _ body: [UInt8]
    ) async throws(Problem) -> [UInt8] {
        do throws(Problem) {
            return try await post(url + "/v3/" + path, body, token.withLock { $0 })
        } catch {
            guard let credentials, case .refused(let code, _) = error,
                code == Self.unauthenticated || code == Self.invalidArgument
            else { throw error }
            try await authenticate(url, credentials)
        }
        let end = ContinuousClock.now + limit
        while true {
            do throws(Problem) {
                return try await post(url + "/v3/" + path, body, token.withLock { $0 })
            } catch {
                // A member learns of a new token with a short delay.
                guard case .refused(Self.unauthenticated, _) = error, ContinuousClock.now < end,
                    !Task.isCancelled
                else { throw error }
            }
            // The loop ends if the task was cancelled.
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Client URLs of other members. They are used if the node's own server does not run, and for
    /// what a learner does not do, such as issuing tokens.
    var others: [String] {
        get { known.withLock { $0 } }
        set { known.withLock { $0 = newValue } }
    }

    private static let invalidArgument = 3
    static let unauthenticated = 16

    /// Gets a token that is valid for all members, from this member or from another one if this
    /// member does not issue tokens.
    private func authenticate(_ url: String, _ credentials: EtcdCredentials) async throws(Problem) {
        let problem: Problem
        do throws(Problem) {
            return try await getToken(url, credentials)
        } catch {
            guard case .refused = error else { throw error }
            problem = error
        }
        for other in others where other != url {
            do throws(Problem) {
                return try await getToken(other, credentials)
            } catch {
                // The first refusal is reported.
            }
        }
        throw problem
    }

    private func getToken(_ url: String, _ credentials: EtcdCredentials) async throws(Problem) {
        let body = JSONWriter.document {
            $0.object { writer in
                writer.member("name", credentials.name)
                writer.member("password", credentials.password)
            }
        }
        let bytes = try await post(url + "/v3/auth/authenticate", body, nil)
        let new = try Self.parse(bytes) { object throws(JSONReadError) in
            try object.required("token").string()
        }
        token.withLock { $0 = new }
    }

    /// The text at a path, for example `/metrics`.
    func text(_ url: String, _ path: String) async throws(Problem) -> String {
        let answer = try await send(url + path)
        guard answer.status == 200 else {
            throw .garbled("\(url)\(path) \(Self.sentence(answer))")
        }
        let text = String(decoding: answer.body, as: UTF8.self)
        if path == "/metrics" { try check(metrics: text, at: url) }
        return text
    }

    private func post(
        _ url: String, _ body: [UInt8], _ token: String?
    ) async throws(Problem) -> [UInt8] {
        var headers = ["Content-Type: application/json"]
        if let token { headers.append("Authorization: " + token) }
        let answer = try await send(url, headers, String(decoding: body, as: UTF8.self))
        if answer.status == 200 { return answer.body }
        // An error of the API has a code and a message. etcd's gateway and proxies write plain text.
        let problem = try? JSONReader().read(answer.body, .input) {
            root throws(JSONReadError) -> (Int, String) in
            var object = try root.object()
            let code: Int = try object.required("code").integer()
            return (code, try object.member("message")?.string() ?? "")
        }
        guard let problem else {
            throw .garbled(
                answer.status == 404
                    ? "\(url) answers 404, so etcd's HTTP interface is off: set "
                        + "`enable-grpc-gateway: true` in etcd's configuration file"
                    : "\(url) \(Self.sentence(answer))")
        }
        throw .refused(code: problem.0, problem.1)
    }

    /// The status of an answer with the reason that the server gives.
    private static func sentence(_ answer: HTTPExchange.Answer) -> String {
        let words = String(decoding: answer.body.prefix(1000), as: UTF8.self)
            .split(whereSeparator: \.isWhitespace).joined(separator: " ")
        if words.isEmpty { return "answers \(answer.status) without a reason" }
        return "answers \(answer.status): \(JSONExcerpt.quoted(words, charactersMax: 200))"
    }

    private func send(
        _ url: String, _ headers: [String] = [], _ body: String? = nil
    ) async throws(Problem) -> HTTPExchange.Answer {
        guard let place = HTTPPlace(url) else { throw .unreachable("\(url) is no URL") }
        let exchange = HTTPExchange(
            place: place, headers: headers, body: body, limit: limit, security: security)
        do throws(HTTPExchange.Failure) {
            return try await exchange.run()
        } catch {
            throw error.wasRefused ? .unreachable("\(url): \(error)") : .garbled("\(url): \(error)")
        }
    }

    private static func parse<Answer>(
        _ bytes: [UInt8], _ read: (inout JSONObject) throws(JSONReadError) -> Answer
    ) throws(Problem) -> Answer {
        do throws(JSONReadError) {
            return try JSONReader().read(bytes, .input) { root throws(JSONReadError) -> Answer in
                var object = try root.object()
                return try read(&object)
            }
        } catch {
            throw .garbled("etcd's answer cannot be read: \(error)")
        }
    }
}

extension EtcdClient.Problem {
    /// Why the exchange with the server at this URL has failed; nil for other failures.
    func reason(withoutURL url: String) -> Substring? {
        guard case .garbled(let text) = self, text.hasPrefix(url + "/"),
            let space = text.firstIndex(of: " "), text[..<space].hasSuffix(":")
        else { return nil }
        return text[space...].dropFirst()
    }

    /// Whether etcd accepts no keys at the moment. It still accepts changes of its members.
    var isLackOfSpace: Bool {
        if case .refused(_, let words) = self { words.contains("space exceeded") } else { false }
    }
}

extension EtcdClient.Problem: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreachable(let reason), .garbled(let reason): reason
        case .wrongServer(let reason, let advice): "\(reason); \(advice)"
        case .refused(_, let words): words
        }
    }
}

/// The user and password for an etcd with authentication.
package struct EtcdCredentials: Hashable, Sendable {
    package var name: String
    package var password: String

    package init(name: String, password: String) {
        self.name = name
        self.password = password
    }
}
