import Dispatch
import MusterAgent
import MusterRuntime

/// Asks a program again and again whether it can take traffic.
struct HealthCheck: Sendable {
    enum Kind: Sendable {
        case connection(ConnectionCheck)
        case request(Probe)
        case command(String)
        /// It always passes.
        case none
    }

    enum Verdict: Sendable {
        case passes
        case fails(String)
    }

    var kind: Kind
    let interval: Duration
    /// How long one check may take.
    let limit: Duration
    /// A folder without which the check fails; nil if there is none.
    let folder: String?

    private static let queue = DispatchQueue(label: "muster.check")
    /// A program that starts is asked more often, so that it gets its traffic soon.
    private static let firstPause = Duration.milliseconds(20)
    /// Until then, nobody is told that a program which starts fails its check.
    private static let startTime = Duration.seconds(5)

    /// Tells each change of the verdict, until the task is cancelled.
    mutating func run(_ children: Children, tell: (Verdict) -> Void) async throws {
        var streak = CheckStreak()
        var complainsAt: ContinuousClock.Instant? = .now + Self.startTime
        var pause = Self.firstPause
        while true {
            let (began, wasHealthy) = (ContinuousClock.now, streak.isHealthy)
            let failure = await look(children)
            try Task.checkCancellation()
            if let failure {
                // The timer of a probe may end a little early.
                streak.noteFailure(hangs: .now - began >= limit * 0.9)
                if wasHealthy ? !streak.isHealthy : complainsAt.map({ $0 <= .now }) == true {
                    complainsAt = nil
                    tell(.fails(failure))
                }
            } else {
                complainsAt = nil
                streak.notePass()
                if streak.isHealthy, !wasHealthy { tell(.passes) }
            }
            pause = streak.isStarting ? min(pause * 1.3, interval) : interval
            // A failure is confirmed or refuted quickly.
            let isInDoubt = streak.isHealthy && failure != nil
            try await Task.sleep(until: began + (isInDoubt ? pause / 2 : pause))
        }
    }

    /// - Returns: why the check fails; nil if it passes.
    private mutating func look(_ children: Children) async -> String? {
        if let folder, !LocalFile.exists(folder) { return "the folder \(folder) is gone" }
        switch kind {
        case .none: return nil
        case .connection(var check):
            let failure = await check.look(limit: limit, on: Self.queue)
            kind = .connection(check)
            return failure.map { "its check of tcp://\(check.place.authority) fails: \($0)" }
        case .request(let probe):
            return await probe.look(limit: limit, on: Self.queue).map {
                "its check of \(probe.url) fails: \($0)"
            }
        case .command(let command):
            do {
                let child = try children.startQuestion(command)
                guard let end = await child.waitForEnd(until: .now + limit) else {
                    await child.killAndWait()
                    return "its check does not end in time"
                }
                let hint = end.code == 127 ? ", so the shell has not found the command" : ""
                return end.code == 0 ? nil : "its check \(end)\(hint)"
            } catch {
                return "its check cannot be started: \(error)"
            }
        }
    }
}
