package import MusterModel

// The stories on a simulated fleet need seconds on a quiet machine. A busy machine only slows them
// down.

extension Story {
    /// The time limit of each step.
    private static var patience: Duration { .seconds(300) }

    /// Waits for a state of the cluster.
    ///
    /// - Throws: `StoryFailure` after several minutes.
    func wait(_ what: String, _ isSo: (ClusterState) -> Bool) async throws {
        try await wait(what, within: Self.patience, isSo)
    }

    /// Sends a request and waits for its answer.
    ///
    /// - Returns: why it is refused; nil if it is not.
    /// - Throws: `StoryFailure` after several minutes.
    package func refusal(of action: Request.Action) async throws -> Refusal? {
        let id = try await request(action)
        var outcome: RequestRecord.Outcome?
        try await wait("the request \(id.text) is answered") { state in
            outcome = state.requests.first { $0.id == id }?.outcome
            return outcome != nil
        }
        return if case .rejected(let refusal) = outcome { refusal } else { nil }
    }

    /// Sends a request that has to be accepted.
    ///
    /// - Throws: `StoryFailure` if it is refused.
    package func ask(_ action: Request.Action) async throws {
        guard let refusal = try await refusal(of: action) else { return }
        throw StoryFailure("a request is refused: \(refusal.sentence)")
    }
}
