package import MusterModel

// The events that answer requests.

extension Request {
    /// The answer that completes the request successfully.
    package var completionEvents: NonEmptyEvents { NonEmptyEvents(.request(.completed(id, nil))) }

    /// The answer to a request that starts a change. The request is completed later, when the
    /// change ends.
    package var acceptanceEvents: NonEmptyEvents { NonEmptyEvents(.request(.accepted(id, nil))) }

    /// The answer if the node already has the change that the request asks for.
    package func acceptanceEvents(joiningChangeOf node: NodeID) -> NonEmptyEvents {
        NonEmptyEvents(.request(.accepted(id, node)))
    }
}

extension WaitingRequest {
    /// The event that takes this request off the list of waiting requests.
    package var waitEndedEvent: Event { .request(.waitEnded(request.id, request.action.node)) }

    /// The events that take this request off the list of waiting requests, and reject it.
    package func rejectionEvents(_ refusal: Refusal, proofs: [Proof] = []) -> NonEmptyEvents {
        NonEmptyEvents(waitEndedEvent).appending([
            .request(.rejected(request.id, refusal, proofs: proofs))
        ])
    }
}

extension Change {
    /// The events that complete all requests which wait for this change. Empty for a stalled
    /// change, because its requests were answered when it stalled.
    ///
    /// - Parameter refusal: why the change has failed; nil if it has succeeded.
    package func eventsAnsweringRequests(_ refusal: Refusal?) -> [Event] {
        isStalled ? [] : requests.map { .request(.completed($0, refusal)) }
    }
}
