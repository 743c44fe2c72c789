package import MusterCommandLine
import MusterConsole
package import MusterHTTP
package import MusterRemote
import MusterRuntime
import MusterViews

/// Finds the route of a request. A pure function of the request and the settings.
package struct ServeRouter: Sendable {
    /// The routes that a process serves.
    package enum Scope: Sendable {
        /// Only health checks and metrics.
        case monitoring
        /// Also the console and the API.
        case console(APICommands, allowsRequests: Bool)
    }

    /// The purpose of a request.
    package enum Route: Sendable {
        /// The response is already known.
        case answer(HTTPResponse)
        case readiness(isVerbose: Bool)
        case metrics
        /// Information about the server that the page needs.
        case server
        case openAPI
        case query(APICall)
        /// A request for a change, with its parameters in the body.
        case request(Command, arguments: [String])
        case events(cluster: String?)
        /// The ready members of a list, for Prometheus.
        case targets
        /// CloudEvents of a service.
        case publish
        /// A question of a program that has this server as its log.
        case log(LogQuestion.Operation)

        /// A label for metrics. It never contains text from the client.
        package var name: String {
            switch self {
            case .answer(let response): response.status < 400 ? "page" : "refused"
            case .readiness: "readyz"
            case .metrics: "metrics"
            case .server: "server"
            case .openAPI: "openapi"
            case .query(let call): call.input.command
            case .request(let command, _): command.name
            case .events: "events"
            case .targets: "targets"
            case .publish: "publish"
            case .log(let operation): "log-" + operation.rawValue
            }
        }
    }

    let scope: Scope
    /// The segments before every path, unless a proxy removes them.
    let base: [String]
    private var hosts: HTTPGuard
    private var needsCertificate: Bool
    private(set) var servesLog = false

    package init(
        _ scope: Scope, base: [String] = [], hosts: HTTPGuard = HTTPGuard(names: []),
        needsCertificate: Bool = false
    ) {
        self.scope = scope
        self.base = base
        self.hosts = hosts
        self.needsCertificate = needsCertificate
    }

    /// The same with the routes of the log. Credentials take the place of the checks of host names and
    /// certificates.
    package var withLog: ServeRouter {
        var router = self
        (router.hosts, router.needsCertificate, router.servesLog) = (hosts.forAnyName, false, true)
        return router
    }

    /// The commands of the API; none if it is not served.
    var commands: APICommands {
        guard case .console(let commands, _) = scope else { return .init(among: [], requests: []) }
        return commands
    }

    package var home: String { "/" + base.map { HTTPTarget.encode($0) + "/" }.joined() }

    /// Whether the request is a health check whose answer discloses nothing.
    func isProbe(_ request: HTTPRequest) -> Bool {
        request.query.isEmpty && [["livez"], ["readyz"]].contains(path(of: request))
    }

    private func path(of request: HTTPRequest) -> [String] {
        request.path.starts(with: base) ? Array(request.path[base.count...]) : request.path
    }

    /// Returns the route of a request.
    package func route(_ request: HTTPRequest) -> Route {
        let path = path(of: request)
        // Orchestrators use any host name and have no certificate. The responses disclose nothing.
        if path == ["livez"] {
            return Self.ifRead(request, .answer(HTTPResponse(200, "text/plain", "ok\n")))
        }
        if path == ["readyz"] {
            let isVerbose = request.query.contains { $0.name == "verbose" }
            return Self.ifRead(request, .readiness(isVerbose: isVerbose))
        }
        if needsCertificate, request.certificateName == nil {
            return .answer(.problem(403, "this server needs a client certificate that it trusts"))
        }
        if let refusal = hosts.refusal(of: request) { return .answer(refusal) }
        if path == ["metrics"] { return Self.ifRead(request, .metrics) }
        guard case .console(_, let allowsRequests) = scope else {
            return .answer(Self.absent(path, "this process serves /livez, /readyz and /metrics"))
        }
        if servesLog, let route = Self.ofLog(path) {
            return request.method == "POST" ? route : .answer(Self.wrongMethod("POST"))
        }
        if path.starts(with: ["api", "v1"]) {
            return api(Array(path.dropFirst(2)), request, allowsRequests)
        }
        guard let asset = ConsolePage.asset(at: path) else {
            return .answer(Self.absent(path, "the console is at /, the API at /api/v1/"))
        }
        if path.isEmpty, !request.isFolder {
            let home = HTTPRequest.Field("Location", home)
            let moved = HTTPResponse(308, headers: [home], .whole(HTTPBody([])))
            return Self.ifRead(request, .answer(moved))
        }
        return Self.ifRead(request, .answer(Self.page(asset, request)))
    }

    /// Returns the route if the request only reads. Other methods are rejected.
    private static func ifRead(_ request: HTTPRequest, _ route: Route) -> Route {
        request.isReading ? route : .answer(wrongMethod("GET, HEAD"))
    }

    private static func ofLog(_ path: [String]) -> Route? {
        if path == ["api", "v1", "publish"] { return .publish }
        guard let last = path.last, path.dropLast() == LogQuestion.path[...] else { return nil }
        return LogQuestion.Operation(rawValue: last).map(Route.log)
    }

    // MARK: API

    private func api(_ path: [String], _ request: HTTPRequest, _ allowsRequests: Bool) -> Route {
        if let command = commands.requests.first(where: { $0.name == path.first }) {
            guard request.method == "POST" else { return .answer(Self.wrongMethod("POST")) }
            guard allowsRequests else {
                return .answer(
                    .problem(
                        403, "this server takes no requests",
                        advice: "start it with --allow-requests; dry runs are at "
                            + "/api/v1/dry-run/\(command.name)"))
            }
            return .request(command, arguments: Array(path.dropFirst()))
        }
        guard let route = reading(path, request.query) else {
            return .answer(Self.absent(request.path, "GET /api/v1/ lists what there is"))
        }
        return Self.ifRead(request, route)
    }

    /// Returns the route for reading a path of the API; nil if there is none.
    private func reading(_ path: [String], _ query: [HTTPRequest.Field]) -> Route? {
        guard let name = path.first else { return .openAPI }
        let rest = Array(path.dropFirst())
        switch name {
        case "openapi.json" where rest.isEmpty: return .openAPI
        case "targets" where rest.isEmpty: return .targets
        case "server" where rest.isEmpty: return .server
        case "events" where rest.isEmpty:
            return .events(cluster: query.first { $0.name == "cluster" }?.value)
        case "dry-run":
            return commands.requests.first { $0.name == rest.first }.map {
                call($0, Array(rest.dropFirst()), query, [.dryRun])
            }
        default:
            return commands.queries.first { $0.name == name }.map {
                call($0, rest, query, APICommands.defaults(of: $0, query))
            }
        }
    }

    private func call(
        _ command: Command, _ arguments: [String], _ query: [HTTPRequest.Field],
        _ fixed: [CommandInput.Option]
    ) -> Route {
        do throws(CommandError) {
            let fields = query.filter { $0.name != "dry-run" || !fixed.contains(.dryRun) }
            return .query(try APICall(command, arguments: arguments, fields, fixed: fixed))
        } catch {
            return .answer(.problem(error))
        }
    }

    // MARK: Pages

    private static let policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
        + "img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
        + "require-trusted-types-for 'script'"

    private static func page(_ asset: ConsolePage.Asset, _ request: HTTPRequest) -> HTTPResponse {
        let headers: [HTTPRequest.Field] = [
            .init("Content-Type", asset.type), .init("ETag", asset.tag),
            .init("Cache-Control", "no-cache"), .init("Content-Security-Policy", policy),
            .init("Cross-Origin-Opener-Policy", "same-origin"), .init("X-Frame-Options", "DENY"),
        ]
        // A weak tag is sufficient, because the bytes are only compared with those of the client.
        let known = request.list("if-none-match").map {
            $0.hasPrefix("W/") ? $0.dropFirst(2) : $0[...]
        }
        if known.contains("*") || known.contains(asset.tag[...]) {
            // The response states the length of the file, which the server does not send.
            return HTTPResponse(304, headers: headers, .whole(asset.body))
        }
        return HTTPResponse(200, headers: headers, .whole(asset.body))
    }

    private static func absent(_ path: [String], _ advice: String) -> HTTPResponse {
        .problem(404, "there is nothing at /\(path.joined(separator: "/"))", advice: advice)
    }

    private static func wrongMethod(_ allowed: String) -> HTTPResponse {
        .problem(405, "use \(allowed.replacing(", ", with: " or ")) here").with("Allow", allowed)
    }
}
