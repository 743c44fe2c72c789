internal import MusterModel

// The stories on a simulated fleet need seconds on a quiet machine. A busy machine only slows them
// down.

extension Story {
    /// The time limit of each step.
    private static var patience: Duration { .seconds(300) }

    /// The pause before a refused request is sent again.
    static var requestPause: Duration { .milliseconds(700) }

    /// Waits for a state of the cluster.
    ///
    /// - Throws: `StoryFailure` after several minutes.
    func wait(_ what: String, _ isSo: (ClusterState) -> Bool) async throws {
        try await wait(what, within: Self.patience, isSo)
    }

    /// Sends a request and waits for its answer. Sends it again while it is refused for a passing
    /// reason.
    ///
    /// - Throws: `StoryFailure` after several minutes.
    func request(_ action: Request.Action, isPassing: (Refusal) -> Bool) async throws {
        try await until("the request has a lasting answer", within: Self.patience) {
            let id = try await request(action)
            var outcome: RequestRecord.Outcome?
            try await wait("the request is answered") { state in
                outcome = state.requests.first { $0.id == id }?.outcome
                return outcome != nil
            }
            guard case .rejected(let refusal) = outcome, isPassing(refusal) else { return true }
            try await Task.sleep(for: Self.requestPause)
            return false
        }
    }
}
