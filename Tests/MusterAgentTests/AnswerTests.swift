import MusterAgent
import MusterEtcd
import MusterModel
import MusterTesting
import Testing

/// Invalid responses of servers do not end an agent, and cost little time and memory.
@Suite(.timeLimit(.minutes(30)))
struct AnswerTests {
    private static let ok = "HTTP/1.1 200 OK\r\n"

    /// The problem that a probe reports for a server with this response; nil if there is none.
    private func problem(
        _ answer: [UInt8]?, _ scheme: String = "http", limit: Duration = .patience
    ) async throws -> String? {
        try await FakeEtcd.with(bytes: { _ in answer }) { server in
            let url = server.url.replacing("http:", with: scheme + ":")
            return try await Probe(node: AgentWorld.node, url: url).look(limit: limit)
        }
    }

    private static let answers: [(String, String?)] = [
        (ok + "Content-Length: 5\r\n\r\nhello", nil),
        (ok + "\r\nuntil the end", nil),
        ("HTTP/1.1 100 Continue\r\n\r\n" + ok + "Content-Length: 0\r\n\r\n", nil),
        ("HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n", "it answers with the status 503"),
        ("", "it closed the connection without an answer"),
        ("\0 not a word of HTTP\r\n\r\n", "it does not speak HTTP"),
        (ok + "Content-Length: 9\r\n\r\nhalf", "its answer is cut off"),
        (ok + "Transfer-Encoding: chunked\r\n\r\n5\r\nhel", "its answer is cut off"),
        // No server listens there. A probe that follows the redirection reports this.
        (
            "HTTP/1.1 302 Found\r\nLocation: \(ClosedPort.urls[0])/\r\nContent-Length: 0\r\n\r\n",
            nil
        ),
    ]

    @Test(arguments: answers)
    func `the problem of a response is reported, and redirections are not followed`(
        _ answer: String, _ expected: String?
    ) async throws {
        #expect(try await problem(Array(answer.utf8)) == expected)
    }

    @Test func `headers and bodies above the size limits are refused`() async throws {
        let line = "X: " + String(repeating: "x", count: 1000) + "\r\n"
        func headers(_ count: Int) -> [UInt8] {
            Array((Self.ok + String(repeating: line, count: count) + "\r\n").utf8)
        }
        #expect(try await problem(headers(60)) == nil)
        #expect(try await problem(headers(70)) == "its answer is too large")
        let interim = String(repeating: "HTTP/1.1 100 Continue\r\n\r\n", count: 4000)
        #expect(try await problem(Array(interim.utf8)) == "its answer is too large")
        #expect(try await problem(headers(0) + Array(repeating: 32, count: 16 << 20)) == nil)
        #expect(
            try await problem(headers(0) + Array(repeating: 32, count: 16 << 20 + 1))
                == "its answer is too large")
    }

    @Test(arguments: ["http", "https"])
    func `a probe of a server without a response ends at the time limit`(_ scheme: String)
        async throws
    {
        #expect(
            try await problem(nil, scheme, limit: .milliseconds(200))
                == "it does not answer in time")
    }

    @Test func `an https URL is never requested in plain text`() async throws {
        try await FakeEtcd.with(bytes: { request in
            Array((request.contains("HTTP") ? Self.ok + "\r\n" : "no TLS").utf8)
        }) { server in
            let url = server.url.replacing("http:", with: "https:")
            let problem = try await Probe(node: AgentWorld.node, url: url).look(limit: .patience)
            #expect(problem?.contains("SSL") == true, "\(problem ?? "no problem")")
        }
    }

    @Test func `the error for an invalid certificate file has its path`() async throws {
        try await TemporaryFolder.with { files in
            try files.write("nothing".utf8, to: "bad.pem")
            let bad = files.file("bad.pem")
            #expect(throws: LocalProblem("\(bad) holds no certificate of an authority")) {
                _ = try TLSFiles(authority: bad, certificate: nil, key: nil)
            }
            #expect(throws: LocalProblem("\(bad) holds no certificate")) {
                _ = try TLSFiles(authority: nil, certificate: bad, key: nil)
            }
        }
    }

    @Test func `a binding from etcd with an invalid node name is ignored`() {
        let store = Identifier(high: 1, low: 2)
        #expect(EtcdBinding(text: "\(store) e1")?.node == "e1")
        #expect(EtcdBinding(text: "\(store) e1")?.store == store)
        for name in ["", "a/b", "a\nb", "a\u{202E}b", String(repeating: "x", count: 5000)] {
            #expect(EtcdBinding(text: "\(store) \(name)") == nil, "\(name.debugDescription)")
        }
    }
}
