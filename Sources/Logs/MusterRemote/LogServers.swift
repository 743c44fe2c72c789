import MusterFormat
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// The servers of one log. A client stays with one of them until that fails.
final class LogServers: Sendable {
    let url: String
    let servers: [String]
    /// The path of the client's certificate; nil if it has a token.
    let ownCertificate: String?
    private let connections: Connections
    private let state: Mutex<State>

    private struct State {
        var current: Int
        var generation: Hash?
    }

    /// Why a server has not given the log's answer.
    private struct Failure: Error {
        let error: LogError
        /// Whether an append may have reached the log, or may still do so.
        let isInDoubt: Bool
        var isUnknownCredential = false

        /// Whether another server may answer otherwise.
        var isOfServer: Bool { error.isTransient || isUnknownCredential }
    }

    /// - Parameter credential: is called if the URL is valid.
    init(_ url: String, _ credential: () throws(LogError) -> Credential) throws(LogError) {
        self.url = url
        servers = try Self.servers(of: url)
        state = Mutex(State(current: servers.indices.randomElement() ?? 0))
        let credential = try credential()
        ownCertificate = credential.certificate
        connections = Connections(credential)
    }

    /// Reads `https://HOST[:PORT][/PATH]`, or several with commas between them.
    private static func servers(of url: String) throws(LogError) -> [String] {
        if url.contains(where: { "@?#".contains($0) }) {
            throw .badURL("https://…", reason: "a token belongs in the file of --credential")
        }
        let parts = url.split(separator: ",", omittingEmptySubsequences: false)
        return try parts.map { part throws(LogError) in
            let rest = part.drop { $0 == " " }.trimmingPrefix("https://")
            let host = rest.prefix { $0 != "/" }
            guard HostPort(String(host)) ?? HostPort(host + ":443") != nil,
                rest.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
            else { throw .badURL(url, reason: "give https://HOST:PORT[,HOST:PORT]") }
            return "https://" + rest.split(separator: "/").joined(separator: "/")
        }
    }

    var generation: Hash? { state.withLock { $0.generation } }

    /// How long an answer may take. With another server at hand, that is less than a node's lease.
    private var patience: Duration { .seconds(servers.count > 1 ? 5 : 15) }

    var certificateLeft: Int? { connections.certificateLeft }

    func close() async { await connections.close() }

    /// Asks one server after the other.
    ///
    /// An append that is in doubt is not repeated here. It may arrive after later ones, and a writer
    /// expects that only after a failure.
    func ask(_ operation: LogQuestion.Operation, _ question: LogQuestion) async throws(LogError)
        -> LogAnswer
    {
        let first = state.withLock { $0.current }
        var errors: [LogError] = []
        for index in servers.indices.map({ (first + $0) % servers.count }) {
            do {
                let answer = try await ask(servers[index], operation, question)
                let cannotWrite = answer.receipts.contains {
                    $0.failure?.error(of: url).isTransient == true
                }
                if cannotWrite { leave(index) }
                return answer
            } catch {
                guard error.isOfServer, !Task.isCancelled else { throw error.error }
                leave(index)
                errors.append(error.error)
                if operation == .append && error.isInDoubt { break }
            }
        }
        // A server that is away may know a credential which the others have not got yet.
        throw errors.first(where: \.isTransient) ?? errors[0]
    }

    private func leave(_ index: Int) {
        state.withLock { if $0.current == index { $0.current = (index + 1) % servers.count } }
    }

    private func ask(_ server: String, _ operation: LogQuestion.Operation, _ question: LogQuestion)
        async throws(Failure) -> LogAnswer
    {
        let path = ([""] + LogQuestion.path + [operation.rawValue]).joined(separator: "/")
        let json = String(decoding: question.json(), as: UTF8.self)
        let limit = operation == .fetch ? question.wait + patience * 2 : patience
        let end = ContinuousClock.now + patience
        while true {
            switch await connections.post(json, to: server, path, limit: limit) {
            case .failed(let reason, let wasSent):
                throw Failure(error: .unavailable(log: url, reason: reason), isInDoubt: wasSent)
            case .answered(200, let body): return try answer(in: body)
            case .answered(429, _) where .now < end:
                // After a cancellation, the next request fails at once.
                try? await Task.sleep(for: .milliseconds(500))
            case .answered(let status, let body): throw failure(status, body)
            }
        }
    }

    private func answer(in body: [UInt8]) throws(Failure) -> LogAnswer {
        // The page of another program says nothing that would help.
        let answer = try? JSONReader().read(body, .input, LogAnswer.init(reading:))
        guard let answer, let generation = answer.generation else { throw failure(200, []) }
        state.withLock { $0.generation = generation }
        if let failure = answer.failure {
            throw Failure(error: failure.error(of: url), isInDoubt: true)
        }
        return answer
    }

    /// Only Muster itself can turn a client away for good. A proxy may say anything while it is away.
    private func failure(_ status: Int, _ body: [UInt8]) -> Failure {
        // The answer of a proxy is no such document.
        let detail = try? JSONReader().read(body, .input) { root throws(JSONReadError) in
            var problem = try root.object()
            return try problem.required("detail").string()
        }
        guard let detail else {
            let reason = "another program than Muster answers, with the status \(status)"
            return Failure(error: .unavailable(log: url, reason: reason), isInDoubt: true)
        }
        let error: LogError =
            switch status {
            case 401, 403: .permission(log: url, reason: detail)
            case 400, 413: .refused(log: url, reason: detail)
            case 404: .unavailable(log: url, reason: "\(detail), so check the path and --serve-log")
            default: .unavailable(log: url, reason: detail)
            }
        return Failure(error: error, isInDoubt: status >= 500, isUnknownCredential: status == 401)
    }
}
