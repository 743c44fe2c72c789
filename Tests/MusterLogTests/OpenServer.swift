import MusterGateway
import MusterHTTP
import MusterLog
import MusterModel
import MusterRemote
import MusterWire
import Testing

/// A server with TLS in front of a log. Its clients may read and write anything, as the contract needs.
struct OpenServer: Sendable {
    let log: any EventLog
    let url: String
    private(set) var credential = Credential()
    private let work: Task<Void, Never>

    private struct AllRights: Rights {
        let owner = CredentialOwner(.operator, Principal(unchecked: "test"))

        func mayRead(_ topic: Topic) -> Bool { true }

        func sees(_ record: LogRecord) -> Bool { true }

        func vetted(_ record: NewRecord, _ facts: LogFacts, _ inputs: InputReader) -> NewRecord {
            record
        }
    }

    init(_ log: any EventLog, key: [UInt8]? = nil) async throws {
        let key = try #require(key ?? OwnCertificate.makeKey())
        let certificate = try #require(OwnCertificate.make(key: key, names: ["localhost"]))
        var settings = LogEndpoint.adjusted(
            HTTPSettings(address: ListenAddress(host: "127.0.0.1", port: 0)))
        settings.security = HTTPSettings.Security(certificate: certificate, key: key)
        settings.bodyMax = 16 << 20
        let facts = LogFacts(
            generation: .zero, journalPartitions: 1, counts: try await log.partitionCounts())
        let source = LogSource(log, facts)
        let server = try HTTPServer(settings) { request in
            let operation = request.path.last.flatMap(LogQuestion.Operation.init)
            return source.reply(to: operation ?? .facts, AllRights()) { _ in }
        }
        self.log = log
        url = "https://\(server.address)"
        credential.fingerprints = OwnCertificate.fingerprint(of: certificate).map { [$0] } ?? []
        work = Task {
            async let following: Void = source.run()
            await server.run()
            await following
        }
    }

    func connect() throws -> any EventLog { try RemoteLog(url) { credential } }

    func stop() async {
        work.cancel()
        await work.value
        await log.close()
    }
}
