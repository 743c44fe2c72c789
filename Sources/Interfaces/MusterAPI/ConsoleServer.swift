package import MusterCommandLine
package import MusterGateway
package import MusterHTTP
import MusterJournal
import MusterLogChoice
import MusterModel
import MusterRemote
package import MusterRuntime
import MusterViews

/// Serves the console, the API and the metrics of one log.
package struct ConsoleServer: Sendable {
    let router: ServeRouter
    let log: SharedLog
    /// The persons who may send requests; nil if the server accepts none.
    let tokens: TokenFile?
    /// Nil if the log itself is not served. Otherwise every client needs a credential.
    private let logEndpoint: LogEndpoint?
    private let call: Invocation
    private let cache: AnswerCache
    private let targets: PrometheusTargets
    private let process: ProcessMetrics
    private let counts = RequestCounts()
    private let suspension = SuspensionWatch()
    /// The description of the API. It never changes while the server runs.
    private let description: HTTPResponse

    package init(
        _ call: Invocation, _ router: ServeRouter, _ log: SharedLog, tokens: TokenFile?,
        logEndpoint: LogEndpoint? = nil
    ) {
        self.logEndpoint = logEndpoint
        self.call = call
        self.router = router
        self.log = log
        self.tokens = tokens
        cache = AnswerCache(call.program, log)
        targets = PrometheusTargets(log, logger: call.logger)
        process = ProcessMetrics(call: call)
        let document = OpenAPIDocument(
            version: call.program.version, base: router.base, commands: router.commands,
            servesLog: router.servesLog)
        description = .json(document.value)
    }

    /// The services of a running server, in the order of dependency.
    ///
    /// - Parameter begin: called when the services run, and signals stop them.
    package func services(
        _ server: HTTPServer, begin: @escaping @Sendable () -> Void = {}
    ) -> [Service] {
        let ofLog = logEndpoint.map { logEndpoint in
            [
                Service("gateway") { await logEndpoint.run() },
                Service("credentials") { await logEndpoint.admission.watch(server) },
            ]
        }
        return (ofLog ?? []) + [
            Service("log") { await log.run() },
            Service("server") {
                begin()
                await server.run()
            },
            Service("judgement") { await suspension.run(on: log) },
            Service("beat") { await beat() },
            Service("survey") { await log.survey.run(on: log) },
        ]
    }

    /// Sends comments regularly, so that idle streams stay open.
    private func beat() async {
        while !Task.isCancelled {
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .seconds(15))
            log.feed.beat()
        }
    }

    /// Answers a request and counts the response by its route.
    package func reply(to request: HTTPRequest) -> HTTPServer.Reply {
        let route = router.route(request)
        let reply =
            if let logEndpoint, !router.isProbe(request) {
                logEndpoint.admission.reply(to: request) {
                    self.reply(to: route, for: $0, logEndpoint)
                }
            } else {
                replyWithoutLogEndpoint(to: route, request)
            }
        return reply.map { [counts, name = route.name] response, length in
            // The time that a reader waits for records says nothing about the server.
            counts.note(name, status: response.status, after: name == "log-fetch" ? nil : length)
            return response.secured
        }
    }

    /// What each role may do with each route.
    private func reply(to route: ServeRouter.Route, for grant: Grant, _ logEndpoint: LogEndpoint)
        -> HTTPServer.Reply
    {
        let owner = grant.owner
        switch route {
        case .log(let operation): return logEndpoint.reply(to: operation, grant)
        case .publish: return logEndpoint.publish(as: grant)
        case .answer, .openAPI: return reply(to: route)
        case .request(let command, let arguments):
            if owner.role == .operator {
                return .later { request in
                    await SharedLog.$credential.withValue(grant.signature) {
                        await ask(command, arguments, request, as: owner.name)
                    }
                }
            }
        case .server:
            if !owner.role.isOfCluster {
                return .prompt(server(allowsRequests: owner.role == .operator))
            }
        case .readiness, .metrics, .query, .events, .targets:
            if !owner.role.isOfCluster { return reply(to: route) }
        }
        return .prompt(.problem(403, "the \(owner) may not use \(route.name)"))
    }

    private func reply(to route: ServeRouter.Route) -> HTTPServer.Reply {
        switch route {
        case .log, .publish: .prompt(.problem(404, "the log is not served here"))
        case .answer(let response): .prompt(response)
        case .readiness(let isVerbose): .prompt(readiness(isVerbose: isVerbose))
        case .server: .prompt(server(allowsRequests: tokens != nil))
        case .openAPI: .prompt(description)
        case .metrics: .later { _ in await metrics() }
        case .query(let call):
            .later { _ in
                await cache.answer(call)
                    ?? .problem(503, "too many queries at a time").with("Retry-After", "1")
            }
        case .targets: .later { await targets.answer($0.query) }
        case .request: .prompt(.problem(403, "requests need a token"))
        case .events(let cluster): .later { await events(of: cluster, $0) }
        }
    }

    /// Everybody may read. A request for a change is sent in the name of the owner of its token, and
    /// its body is read only if there is one.
    private func replyWithoutLogEndpoint(to route: ServeRouter.Route, _ request: HTTPRequest)
        -> HTTPServer.Reply
    {
        guard case .request(let command, let arguments) = route else { return reply(to: route) }
        let words = (request.header("authorization") ?? "").split(separator: " ")
        guard words.count == 2, words[0].lowercased() == "bearer" else {
            return .refusal(
                .problem(401, "requests need a bearer token").with("WWW-Authenticate", "Bearer"))
        }
        if let refusal = Self.refusal(ofBody: request) { return .refusal(refusal) }
        do throws(CommandError) {
            guard let owner = try tokens?.owner(of: String(words[1])) else {
                call.logger.warning(
                    "a request with an unknown token", ["from": .text(request.peer)])
                return .refusal(
                    .problem(401, "the token is not known")
                        .with("WWW-Authenticate", "Bearer error=\"invalid_token\""))
            }
            return .later { await ask(command, arguments, $0, as: owner) }
        } catch {
            return .refusal(.problem(error))
        }
    }

    // MARK: Answers

    private static func refusal(ofBody request: HTTPRequest) -> HTTPResponse? {
        let type = (request.header("content-type") ?? "").lowercased().prefix { $0 != ";" }
        return type == "application/json"
            ? nil : .problem(415, "the body of a request is application/json")
    }

    private func ask(
        _ command: MusterCommandLine.Command, _ arguments: [String], _ request: HTTPRequest,
        as owner: Principal
    ) async -> HTTPResponse {
        if let refusal = Self.refusal(ofBody: request) { return refusal }
        do throws(CommandError) {
            let asked = try APICall(
                command, arguments: arguments, try RequestBody.fields(request.body),
                fixed: [.init("as", owner.text)])
            call.logger.info(
                "a request",
                ["by": .text(owner.text), "what": .text(asked.input.description)])
            return await asked.answer(by: call.program, on: log)
        } catch {
            return .problem(error)
        }
    }

    private func metrics() async -> HTTPResponse {
        var page = MetricsPage()
        process.write(to: &page)
        counts.write(to: &page)
        await log.write(to: &page, by: call.program)
        return HTTPResponse(200, "text/plain; version=0.0.4", page.text)
    }

    private func server(allowsRequests: Bool) -> HTTPResponse {
        .json([
            "version": .text(call.program.version), "now": .time(SystemClock.wallMilliseconds()),
            "allowsRequests": .flag(allowsRequests),
        ])
    }

    /// Sends the events after the last one that the client received, and then new events as they
    /// happen.
    private func events(of cluster: String?, _ request: HTTPRequest) async -> HTTPResponse {
        let cluster = cluster.map { ClusterID(unchecked: $0) }
        let after = request.query.first { $0.name == "after" && !$0.value.isEmpty }?.value
        let last = request.header("last-event-id") ?? after
        guard let start = log.feed.start else {
            return .problem(503, "the journal is still being read").with("Retry-After", "1")
        }
        var head = "retry: 1000\n\n"
        var mark = last.flatMap { JournalMark($0) }
        if let begin = mark {
            do {
                if let entries = try await start.missed(since: begin, in: log.log(for: .read)) {
                    head += DecisionFeed.text(
                        entries.filter { cluster == nil || $0.cluster == cluster }, after: begin)
                } else {
                    mark = nil
                }
            } catch {
                return .problem(503, "the log does not answer").with("Retry-After", "1")
            }
        }
        // The client missed too many events. It must read the complete state again.
        if last != nil, mark == nil { head += "event: reset\ndata: {}\n\n" }
        let headers: [HTTPRequest.Field] = [
            .init("Content-Type", "text/event-stream"),
            // nginx would otherwise collect events before it forwards them.
            .init("X-Accel-Buffering", "no"),
        ]
        let stream = log.feed.stream(of: cluster, after: mark, head: Array(head.utf8))
        return HTTPResponse(200, headers: headers, .stream(stream))
    }

    private func readiness(isVerbose: Bool) -> HTTPResponse {
        switch log.condition {
        case .loading(let done, let total):
            .readiness(false, isVerbose, "the journal is being read: \(done) of \(total) records")
        case .listening: .readiness(false, isVerbose, "the newest heartbeats are being read")
        case .following:
            logEndpoint?.trouble.map { .readiness(false, isVerbose, $0) }
                ?? suspension.readiness(isVerbose: isVerbose, log.faults)
        case .failing(let error, let since):
            .readiness(false, isVerbose, "since \(Messages.moment(since)): \(error.message.text)")
        }
    }
}

extension HTTPResponse {
    static func json(_ value: ResultValue, status: Int = 200) -> HTTPResponse {
        HTTPResponse(status, json: Array((JSONRendering.line(value) + "\n").utf8))
    }

    /// A server whose certificate has expired is not ready, because its clients refuse it.
    static func readiness(_ isWorking: Bool, _ isVerbose: Bool, _ work: String) -> HTTPResponse {
        let warning = ServedCertificates.warning
        let isReady = isWorking && warning?.hasExpired != true
        let detail = work + (warning.map { "; \($0.sentence)" } ?? "")
        let word = isReady ? "ok" : "not ready"
        return HTTPResponse(
            isReady ? 200 : 503, "text/plain", (isVerbose ? "\(word): \(detail)" : word) + "\n")
    }

    /// Returns the response with the security headers that every response needs.
    var secured: HTTPResponse {
        let isKept = headers.contains { $0.name == "Cache-Control" }
        return (isKept ? self : with("Cache-Control", "no-store"))
            .with("X-Content-Type-Options", "nosniff").with("Referrer-Policy", "no-referrer")
            .with("Cross-Origin-Resource-Policy", "same-origin")
    }
}
