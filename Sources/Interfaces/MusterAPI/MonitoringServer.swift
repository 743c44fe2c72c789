package import MusterCommandLine
package import MusterHTTP
package import MusterLog
package import MusterRuntime
import Synchronization

/// Serves health checks and metrics of a manager or an agent.
package final class MonitoringServer: Sendable {
    private let call: Invocation
    private let router: ServeRouter
    private let process: ProcessMetrics
    private let write: @Sendable (inout MetricsPage) -> Void
    private let isReady = Mutex(false)
    /// Why the process decides nothing; nil if it does.
    private let suspension = Mutex<String?>(nil)
    /// When the log answered last; nil if it is not watched.
    private let answered = Mutex<ContinuousClock.Instant?>(nil)

    private let watched = Mutex<(any EventLog)?>(nil)

    /// How long the log may be silent before the process is not ready.
    private static let silenceMax: Duration = .seconds(10)

    /// From now on, a signal ends the process with exit code 0, whether it works already or not.
    ///
    /// - Parameter write: adds the metrics of the work of this process.
    package init(_ call: Invocation, write: @escaping @Sendable (inout MetricsPage) -> Void) throws
    {
        StopSignalWatch.succeedUntilWatched()
        self.call = call
        self.write = write
        router = try ListenOptions.router(call, .monitoring)
        process = ProcessMetrics(call: call)
    }

    /// Runs the work until the command is stopped. The server listens only if the command has the
    /// option for it.
    ///
    /// - Parameters:
    ///   - log: the process is ready only while this log answers.
    ///   - others: services that stop before the work.
    ///   - own: as `ListenOptions.settings` has it.
    package func run(
        _ name: String, on log: (any EventLog)? = nil, stopLimit: Duration? = .seconds(30),
        obstacle: ServiceRun.Obstacle? = nil, beside others: [Service] = [],
        own: (@Sendable (ListenAddress) throws -> HTTPSettings.Security)? = nil,
        _ work: @escaping @Sendable () async throws -> Void
    ) async throws {
        var services = [Service(name, run: work)] + others
        if let settings = try ListenOptions.settings(call, own: own) {
            let listener = try HTTPServer.start(settings) { [self] in
                .prompt(answer($0).secured)
            }
            let monitoring = Service("monitoring") { [self] in
                call.logger.notice("listening", ["address": .text("\(listener.address)")])
                await listener.run()
            }
            services.insert(monitoring, at: 0)
            if let log { services.append(Service("answers") { await self.watch(log) }) }
        }
        try await call.run(services, stopLimit: stopLimit, obstacle: obstacle)
    }

    /// Reports that the work has begun.
    package func setReady() {
        isReady.withLock { $0 = true }
        call.supervisor?.tell(.ready)
    }

    /// Reports why the work is suspended; nil: it goes on.
    package func setSuspended(because reason: String?) { suspension.withLock { $0 = reason } }

    /// Asks the log every few seconds until the task is cancelled.
    private func watch(_ log: any EventLog) async {
        watched.withLock { $0 = log }
        answered.withLock { $0 = .now }
        while !Task.isCancelled {
            // A log that does not answer says nothing, or it takes long.
            if (try? await log.partitionCounts()) != nil { answered.withLock { $0 = .now } }
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .seconds(2))
        }
    }

    private func answer(_ request: HTTPRequest) -> HTTPResponse {
        let silence = answered.withLock { $0 }.map { .now - $0 } ?? Duration.zero
        let hasBegun = isReady.withLock { $0 }
        let faults = watched.withLock { $0 }?.faults ?? []
        // The silence of the log has its own limit.
        let fault = faults.first { $0.cause.stopsWork && $0.cause != .unreachable }
        let suspended = fault?.cause.summary ?? suspension.withLock { $0 }
        let isReady = hasBegun && silence <= Self.silenceMax && suspended == nil
        switch router.route(request) {
        case .answer(let response): return response
        case .readiness(let isVerbose):
            let silent = hasBegun ? "the log does not answer" : "the log has not answered yet"
            let work = ["at work"] + faults.filter { !$0.cause.stopsWork }.map(\.cause.summary)
            return .readiness(
                isReady, isVerbose, isReady ? work.joined(separator: "; ") : suspended ?? silent)
        case .metrics:
            var page = MetricsPage()
            process.write(to: &page)
            page.add("muster_ready", .gauge, "Whether the process is at work.", isReady ? 1 : 0)
            page.add(faults)
            write(&page)
            return HTTPResponse(200, "text/plain; version=0.0.4", page.text)
        case .server, .openAPI, .query, .request, .events, .targets, .publish, .log:
            return .problem(404, "not served here")
        }
    }
}

extension HTTPServer {
    /// Starts to listen. An error is converted to an error of a command.
    package static func start(
        _ settings: HTTPSettings, option: String = "listen", _ handler: @escaping Handler
    ) throws -> HTTPServer {
        do throws(HTTPServerError) {
            return try HTTPServer(settings, handler)
        } catch {
            throw CommandError(
                .failed, "\(error.description)",
                advice: error.isTaken ? "give another port with --\(option)" : nil)
        }
    }
}

extension Invocation {
    /// The service manager that waits until the command is ready; nil if there is none.
    package var supervisor: Supervisor? { Supervisor(environment: context.environment) }

    /// Runs services until the command is stopped.
    ///
    /// - Throws: `ServiceFailure` for the first service that failed.
    package func run(
        _ services: [Service], stopLimit: Duration? = .seconds(30),
        obstacle: ServiceRun.Obstacle? = nil
    ) async throws {
        try await ServiceRun(services, stopLimit: stopLimit, obstacle: obstacle, logger: logger)
            .run(stoppingOn: StopRequest(telling: supervisor))
    }
}
