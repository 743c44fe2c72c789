import Dispatch
import Glibc
import Synchronization

/// Runs services together and stops them in reverse order.
///
/// The order of the array is the order of dependency: a service may use those before it. Each
/// service is a child task in the scope of the previous service. The scopes end from the inside
/// out, which is the required order of stopping, and every task has an owner:
///
/// ```
/// run A { run B { run C { wait for a stop } cancel C, await it } cancel B, await it } …
/// ```
package struct ServiceRun: Sendable {
    private let services: [Service]
    private let signals: [StopSignal]
    private let stopLimit: Duration?
    private let obstacle: Obstacle?
    private let logger: Logger

    /// Returns a sentence as soon as it is useless to wait for the services; nil if that will not happen.
    package typealias Obstacle = @Sendable () async -> String?

    /// - Parameters:
    ///   - services: in the order of dependency.
    ///   - signals: the signals that stop the services. Empty for a program that handles signals
    ///     itself. Only one run at a time in a process may watch signals.
    ///   - stopLimit: the time limit for stopping; after that, the process ends with exit code 1.
    ///     nil: no limit.
    ///   - obstacle: runs after a signal. If it finds one, the process ends with exit code 0.
    package init(
        _ services: [Service], signals: [StopSignal] = [.interrupt, .terminate],
        stopLimit: Duration? = .seconds(30), obstacle: Obstacle? = nil, logger: Logger = Logger()
    ) {
        self.services = services
        self.signals = signals
        self.stopLimit = stopLimit
        self.obstacle = obstacle
        self.logger = logger
    }

    /// Runs all services until a signal arrives, `request` asks for a stop, or one of the services
    /// ends or fails. Then it stops them. A second signal ends the process immediately, with the
    /// exit code of the signal.
    ///
    /// If the task is cancelled, all services stop at the same time instead of one after the other.
    ///
    /// - Returns: why the services were stopped.
    /// - Throws: `ServiceFailure` for the first service that threw an error.
    @discardableResult
    package func run(stoppingOn request: StopRequest = StopRequest()) async throws -> StopCause {
        let watch =
            signals.isEmpty
            ? nil
            : StopSignalWatch(signals) { signal in
                logger.notice("stopping", ["signal": .text(signal.rawValue)])
                request.request(.signal(signal))
            }
        defer { watch?.end() }
        let progress = RunProgress(services.map(\.name))
        limitStopping(of: progress, on: request)
        await withDiscardingTaskGroup { group in
            group.addTask { await endProcessAtObstacle(after: request) }
            await run(from: 0, request, progress)
            group.cancelAll()
        }
        if let failure = progress.failure.withLock({ $0 }) { throw failure }
        return request.cause ?? .asked
    }

    private func run(
        from index: Int, _ request: StopRequest, _ progress: RunProgress
    ) async {
        guard index < services.count else {
            await request.wait()
            return
        }
        let service = services[index]
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await run(service, request, progress) }
            await run(from: index + 1, request, progress)
            logger.debug("stopping a service", ["service": .text(service.name)])
            group.cancelAll()
            await group.waitForAll()
        }
    }

    private func run(
        _ service: Service, _ request: StopRequest, _ progress: RunProgress
    ) async {
        do {
            try await service.run()
            request.request(.ended(service: service.name))
        } catch is CancellationError where request.cause != nil {
            // The service was asked to stop and has stopped.
        } catch {
            // The caller of `run` receives the error and reports it, too.
            logger.info(
                "a service failed", ["service": .text(service.name), "error": .of(error)])
            progress.failure.withLock {
                $0 = $0 ?? ServiceFailure(service: service.name, error: error)
            }
            request.request(.failed(service: service.name))
        }
        progress.running.withLock { running in
            if let index = running.firstIndex(of: service.name) { running.remove(at: index) }
        }
    }

    /// Calls of a library may wait for their own time limits, which no cancellation shortens.
    private func endProcessAtObstacle(after request: StopRequest) async {
        guard let obstacle else { return }
        await request.wait()
        guard case .signal = request.cause, let sentence = await obstacle() else { return }
        logger.warning(sentence)
        _exit(0)
    }

    private func limitStopping(of progress: RunProgress, on request: StopRequest) {
        guard let stopLimit else { return }
        let logger = logger
        request.observe { _ in
            // Uses a separate queue, because a service that does not stop may block all other
            // threads.
            let queue = DispatchQueue(label: "muster.stop")
            queue.asyncAfter(deadline: .now() + stopLimit / .seconds(1)) {
                let names = progress.running.withLock { $0 }
                if names.isEmpty { return }
                logger.error(
                    "services did not stop in time; the process ends",
                    ["services": .text(names.joined(separator: ", ")), "limit": .of(stopLimit)])
                _exit(1)
            }
        }
    }
}

/// The progress of the services.
private final class RunProgress: Sendable {
    /// The names of the services that are still running.
    let running: Mutex<[String]>
    /// The first failure.
    let failure = Mutex<ServiceFailure?>(nil)

    init(_ names: [String]) { running = Mutex(names) }
}
