internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterVerdicts
internal import MusterWire

extension Cluster {
    /// Requests a change and waits for its outcome.
    ///
    /// ```swift
    /// let answer = try await orders.ask(.remove("n3"), because: "its rack is emptied", as: "ops")
    /// ```
    public func ask(
        _ wish: MembershipChange, because reason: String, as principal: String,
        waitingUpTo limit: Duration = .seconds(30)
    ) async throws -> Answer {
        try await ask(Request(wish, because: reason, as: principal), waitingUpTo: limit)
    }

    /// Requests a change and waits for its outcome.
    ///
    /// A request with a known id is not appended again. The result is the outcome of the first one.
    ///
    /// - Parameter limit: how long to wait. The change continues after the limit.
    /// - Throws: `ClientError`. After `unavailable` the request may still be in the log: repeat it
    ///   with its id.
    public func ask(
        _ request: Request, waitingUpTo limit: Duration = .seconds(30)
    ) async throws -> Answer {
        try await ask(request.core(), waitingUpTo: limit)
    }

    func ask(_ asked: MusterModel.Request, waitingUpTo limit: Duration) async throws -> Answer {
        try await ClientError.translating {
            let follower = try await ClusterFollower(id, log, readers)
            var answer = Answer(id: asked.id.text)
            if !remembered(asked.id, follower, &answer) {
                try await append(.request(asked), id: asked.id.text, correlation: asked.id.text)
            }
            let end = ContinuousClock.now + limit
            while !answer.isFinal, ContinuousClock.now < end {
                let entries = try await follower.next(
                    waitingUpTo: min(.seconds(5), end - ContinuousClock.now))
                for entry in entries where Self.concerns(asked.id, entry.decision) {
                    answer.sequence = entry.sequence.value
                }
                _ = remembered(asked.id, follower, &answer)
            }
            return answer
        }
    }

    /// Takes the outcome from the state; false if the request is unknown.
    private func remembered(
        _ request: RequestID, _ follower: ClusterFollower, _ answer: inout Answer
    ) -> Bool {
        guard let record = follower.state?.requests.first(where: { $0.id == request }) else {
            return false
        }
        answer.take(record)
        return true
    }

    private static func concerns(_ request: RequestID, _ decision: Decision) -> Bool {
        decision.events.contains { event in
            switch event {
            case .request(.accepted(request, _)), .request(.completed(request, _)),
                .request(.rejected(request, _, _)):
                true
            default: false
            }
        }
    }
}
