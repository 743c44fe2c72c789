import MusterAgent
package import MusterHTTP
import MusterModel
import MusterRemote
package import MusterRuntime
import MusterWire
import Synchronization

/// Finds out who a client is, and keeps each within its limits.
///
/// Every request and every answer is checked against the present files, so a revocation needs no
/// message to the server.
package final class ClientAdmission: Sendable {
    private let folder: AccessFolder
    private let persons: @Sendable () -> [Grant]
    private let logger: Logger
    private let state = Mutex(State())

    private struct State {
        var version: [Int]?
        /// Nil while the folder cannot be read.
        var index: Index?
        /// By the id of the credential.
        var allowances: [String: Allowance] = [:]
        var warned: ContinuousClock.Instant?
    }

    private struct Index {
        var byID: [String: Grant] = [:]
        var byToken: [Hash: Grant] = [:]
        var byCertificate: [[UInt8]: Grant] = [:]

        init(_ grants: [Grant]) {
            for grant in grants {
                byID[grant.id] = grant
                if let hash = grant.tokenHash { byToken[hash] = grant }
                if let name = grant.certificateName { byCertificate[Array(name.utf8)] = grant }
            }
        }
    }

    private static let connectionsMax = 32

    /// - Parameter persons: the present credentials from outside the folder.
    package init(_ folder: AccessFolder, logger: Logger, persons: @escaping @Sendable () -> [Grant])
    {
        self.folder = folder
        self.logger = logger
        self.persons = persons
    }

    /// Refuses a request, or lets `answer` reply to it for as long as its credential is valid.
    package func reply(to request: HTTPRequest, _ answer: (Grant) -> HTTPServer.Reply)
        -> HTTPServer.Reply
    {
        do throws(HTTPResponse) {
            let grant = try identify(request)
            guard request.claim(grant.id) <= Self.connectionsMax else {
                throw Self.tooMany("\(Self.connectionsMax) connections").with("Connection", "close")
            }
            try charge(grant, 1)
            let reply = answer(grant)
            // The receipt of an append discloses nothing.
            guard case .later = reply else { return reply }
            return reply.map { [self] response, _ in guarded(response, grant) }
        } catch {
            // A refusal before the body ends the connection, and a new one costs more than a short body.
            let length = request.header("content-length").flatMap { Int($0) } ?? .max
            return length <= 4096 ? .refusal(error) : .prompt(error)
        }
    }

    /// - Throws: the answer for a client that has used up its `Allowance`.
    func charge(_ grant: Grant, _ cost: Int) throws(HTTPResponse) {
        if state.withLock({ $0.allowances[grant.id, default: Allowance()].take(cost) }) { return }
        throw Self.tooMany("\(Allowance.perSecond) requests and events a second")
    }

    /// Closes the connections of revoked credentials, until the task is cancelled.
    package func watch(_ server: HTTPServer) async {
        while !Task.isCancelled {
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .milliseconds(500))
            let (index, others) = (index, Set(persons().map(\.id)))
            server.disconnect { index?.byID[$0] == nil && !others.contains($0) }
        }
    }

    // MARK: Who it is

    private func identify(_ request: HTTPRequest) throws(HTTPResponse) -> Grant {
        guard let index else { throw Self.unreadable }
        if let hash = Self.token(of: request).map(Grant.hash(of:)) {
            let known = index.byToken[hash] ?? persons().first { $0.tokenHash == hash }
            guard let known else { throw stranger("the token is unknown or revoked", request) }
            return known
        }
        if request.hasExpiredCertificate {
            throw stranger("the client's certificate has expired", request)
        }
        guard let name = request.certificateName else {
            throw Self.unauthorized(
                "this server needs a token, or a certificate that it trusts", request)
        }
        guard let known = index.byCertificate[Array(name.utf8)] else {
            let quoted = JSONExcerpt.quoted(name)
            throw stranger("no credential has the certificate name \(quoted)", request)
        }
        return known
    }

    /// A browser sends the token as a password. It does so unasked, so that counts only for reading.
    private static func token(of request: HTTPRequest) -> String? {
        let words = (request.header("authorization") ?? "").utf8.split(separator: UInt8(ascii: " "))
            .map(Substring.init)
        guard words.count == 2 else { return nil }
        if words[0].lowercased() == "bearer" { return String(words[1]) }
        guard words[0].lowercased() == "basic", request.isReading,
            let pair = Base64.bytes(of: String(words[1]))
        else { return nil }
        return String(decoding: pair.drop { $0 != UInt8(ascii: ":") }.dropFirst(), as: UTF8.self)
    }

    private var index: Index? {
        let version = folder.version
        return state.withLock { state in
            if state.version == version && state.index != nil { return state.index }
            defer { state.version = version }
            do throws(LocalProblem) {
                state.index = Index(try folder.grants())
            } catch {
                if state.version != version { logger.error("no client is admitted: \(error)") }
                state.index = nil
            }
            return state.index
        }
    }

    private func isValid(_ grant: Grant) -> Bool {
        index?.byID[grant.id] == grant || persons().contains(grant)
    }

    /// Nothing leaves the server for a credential that was revoked while the client waited.
    private func guarded(_ response: HTTPResponse, _ grant: Grant) -> HTTPResponse {
        guard isValid(grant) else {
            return index == nil ? Self.unreadable : .problem(403, "the credential is revoked")
        }
        guard case .stream(let next) = response.content else { return response }
        var guarded = response
        guarded.content = .stream { [self] in
            let part = await next()
            return isValid(grant) ? part : nil
        }
        return guarded
    }

    // MARK: Refusals

    /// It is no 401, which would end the agents.
    private static let unreadable = HTTPResponse.problem(
        503, "the server cannot read its credentials")

    private func stranger(_ reason: String, _ request: HTTPRequest) -> HTTPResponse {
        let isNews = state.withLock { state in
            if let warned = state.warned, .now - warned < .seconds(10) { return false }
            state.warned = .now
            return true
        }
        if isNews {
            logger.warning("a client is refused: \(reason)", ["from": .text(request.peer)])
        }
        return Self.unauthorized(reason, request)
    }

    private static func unauthorized(_ reason: String, _ request: HTTPRequest) -> HTTPResponse {
        let scheme = request.isReading ? "Basic realm=\"Muster\"" : "Bearer"
        let advice = "see `muster help token`; a browser takes a token as the password"
        return .problem(401, reason, advice: advice).with("WWW-Authenticate", scheme)
    }

    private static func tooMany(_ limit: String) -> HTTPResponse {
        .problem(429, "a credential may have \(limit)").with("Retry-After", "1")
    }
}
