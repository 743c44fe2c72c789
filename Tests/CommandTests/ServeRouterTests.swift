import MusterAPI
import MusterCommandLine
import MusterHTTP
import Testing
import muster

/// The routes of HTTP requests, without a running server.
@Suite
struct ServeRouterTests {
    private let router = ServeRouter(.console(Table.api, allowsRequests: false))

    private func route(
        _ target: String, method: String = "GET", by router: ServeRouter? = nil,
        headers: [HTTPRequest.Field] = [.init("host", "localhost")]
    ) throws -> ServeRouter.Route {
        let target = try #require(HTTPTarget(target))
        return (router ?? self.router).route(HTTPRequest(method, target, headers: headers))
    }

    private func status(_ route: ServeRouter.Route) -> Int? {
        if case .answer(let response) = route { response.status } else { nil }
    }

    private func words(_ route: ServeRouter.Route) -> String? {
        if case .query(let call) = route { call.input.description } else { nil }
    }

    @Test(arguments: [
        ("/api/v1/nodes?cluster=orders&status=down", "nodes --cluster=orders --status=down --"),
        ("/api/v1/why/node%2Fn3?all=true", "why --all -- node/n3"),
        ("/api/v1/why/n3?all=false", "why -- n3"), ("/api/v1/diff/41/57", "diff -- 41 57"),
        ("/api/v1/node/--log=x", "node -- --log=x"),
        ("/api/v1/dry-run/remove/n3?held=true", "remove --held --dry-run -- n3"),
    ])
    func `the path of a query gives the command, its options and its arguments`(
        target: String, line: String
    )
        throws
    {
        #expect(words(try route(target)) == line)
    }

    @Test(arguments: [
        "log=sqlite:x", "output=yaml", "config=x", "watch=true", "follow=true", "nothing=1",
        "all=2",
    ])
    func `query parameters that the command does not allow are refused`(query: String) throws {
        #expect(status(try route("/api/v1/log?" + query)) == 400)
    }

    @Test func `limit and skip are accepted, log has a default limit, and bad values are refused`()
        throws
    {
        #expect(words(try route("/api/v1/nodes?limit=10&skip=20")) == "nodes --")
        #expect(words(try route("/api/v1/log?limit=10")) == "log --limit=10 --")
        #expect(words(try route("/api/v1/log")) == "log --limit=100 --")
        #expect(status(try route("/api/v1/why/n3?all=2")) == 400)
        #expect(status(try route("/api/v1/nodes?limit=-1")) == 400)
    }

    @Test(arguments: [
        ("GET", "/api/v1/simulate", 404), ("GET", "/api/v1/config/show", 404),
        ("GET", "/../etc/passwd", 404), ("GET", "/api/v1/remove/n3", 405),
        ("POST", "/api/v1/nodes", 405), ("POST", "/api/v1/remove/n3", 403), ("POST", "/", 405),
        ("DELETE", "/api/v1/nodes", 405), ("GET", "/livez", 200), ("GET", "/console.js", 200),
        ("POST", "/livez", 405), ("POST", "/readyz", 405), ("POST", "/metrics", 405),
        ("POST", "/api/v1/events", 405), ("POST", "/api/v1/", 405),
        ("POST", "/api/v1/dry-run/remove/n3", 405), ("GET", "/api/v1/dry-run/nodes", 404),
        ("POST", "/api/v1/nothing", 404),
    ])
    func `paths and methods have the expected status, and 405 names the allowed methods`(
        method: String, target: String, expected: Int
    ) throws {
        let route = try route(target, method: method)
        #expect(status(route) == expected)
        guard expected == 405, case .answer(let response) = route else { return }
        let allowed = response.headers.first { $0.name == "Allow" }?.value
        #expect(allowed == (method == "GET" ? "POST" : "GET, HEAD"))
    }

    @Test func `livez is open to everyone, but metrics need a certificate and a known host`() throws
    {
        let router = ServeRouter(.console(Table.api, allowsRequests: true), needsCertificate: true)
        #expect(status(try route("/livez", by: router, headers: [])) == 200)
        #expect(status(try route("/metrics", by: router)) == 403)
        #expect(status(try route("/metrics", headers: [.init("host", "evil.example")])) == 421)
        let plain = ServeRouter(.monitoring)
        #expect(status(try route("/", by: plain)) == 404)
        guard case .metrics = try route("/metrics", by: plain) else {
            Issue.record("no metrics")
            return
        }
    }

    @Test func `the path prefix of a proxy is optional`() throws {
        let router = ServeRouter(
            .console(Table.api, allowsRequests: false), base: ["ops", "muster"])
        #expect(words(try route("/ops/muster/api/v1/nodes", by: router)) == "nodes --")
        #expect(words(try route("/api/v1/nodes", by: router)) == "nodes --")
        #expect(router.home == "/ops/muster/")
    }

    @Test func `the console allows only its own scripts, and an unchanged page gives 304`() throws {
        guard case .answer(let response) = try route("/") else {
            Issue.record("no page")
            return
        }
        let policy = response.headers.first { $0.name == "Content-Security-Policy" }?.value ?? ""
        #expect(policy.contains("default-src 'none'") && policy.contains("script-src 'self'"))
        #expect(!policy.contains("unsafe"))
        let tag = try #require(response.headers.first { $0.name == "ETag" }?.value)
        let again = try route(
            "/", headers: [.init("host", "localhost"), .init("if-none-match", tag)])
        #expect(status(again) == 304)
    }
}
