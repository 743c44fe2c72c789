import MusterHTTP
import MusterLog
import MusterModel
import MusterRemote
import MusterTesting
import Testing

/// A client with several servers.
@Suite(.timeLimit(.minutes(30)))
struct ServerListTests {
    /// A log that can only be read.
    private final class Unwritable: WrappedLog {
        let base: any EventLog

        init(_ base: any EventLog) { self.base = base }

        func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
            Task { completion(.failure(.permission(log: url, reason: "no permission to write"))) }
        }
    }

    @Test func `a client leaves a server that cannot write`() async throws {
        try await Backend.memory.withLog { log in
            let key = OwnCertificate.makeKey()
            let good = try await OpenServer(log.open(), key: key)
            let bad = try await OpenServer(Unwritable(log.open()), key: key)
            // It begins with any of them.
            let urls = [good.url] + Array(repeating: bad.url, count: 20)
            let client = try RemoteLog(urls.joined(separator: ",")) { good.credential }
            for _ in urls {
                do throws(LogError) {
                    _ = try await client.append(record("v"))
                    break
                } catch {
                    #expect(error.isTransient, "an agent would end")
                }
            }
            #expect(try await client.range(of: journal).upperBound == Offset(1))
            await client.close()
            for server in [good, bad] { await server.stop() }
        }
    }
}
