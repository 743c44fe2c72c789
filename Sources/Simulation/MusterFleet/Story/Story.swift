package import MusterModel
internal import MusterVerdicts

/// A demonstration: a script that changes a real or simulated system, sends ordinary requests to
/// the manager, and waits for the expected results.
package protocol Story: Sendable {
    /// Reads the results from the log.
    var observer: StoryObserver { get }
}

/// An expected event did not happen.
package struct StoryFailure: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}

extension Story {
    /// The current state of the cluster; nil before its first decision.
    package var state: ClusterState? { observer.state }

    /// Prints a line about the demonstration itself.
    package func say(_ text: String, as kind: StoryLine.Kind = .chapter) {
        observer.tell(StoryLine(at: FleetService.now, subject: "story", text: text, kind: kind))
    }

    /// - Throws: `StoryFailure` at the time limit.
    package func until(
        _ what: String, within limit: Duration, _ isSo: () async throws -> Bool
    ) async throws {
        let end = ContinuousClock.now + limit
        while try await !isSo() {
            if ContinuousClock.now > end {
                throw StoryFailure(
                    "this did not happen within \(limit.components.seconds) s: \(what)")
            }
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    /// Waits for a state of the cluster.
    package func wait(
        _ what: String, within limit: Duration, _ isSo: (ClusterState) -> Bool
    ) async throws {
        try await until(what, within: limit) { state.map(isSo) ?? false }
    }

    /// Sends a request to the manager.
    @discardableResult
    package func request(_ action: Request.Action) async throws -> RequestID {
        try await observer.request(action)
    }
}
