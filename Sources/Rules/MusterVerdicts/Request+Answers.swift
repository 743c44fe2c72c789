package import MusterModel

// The events that answer requests.

extension Request {
    /// The answer if the request has had its whole effect.
    package var completed: Events { Events(.request(.completed(id, nil))) }

    /// The answer if the request starts a change, and waits for its end.
    package var accepted: Events { Events(.request(.accepted(id, nil))) }

    /// The answer if the node already has the change that the request asks for.
    package func accepted(joiningChangeOf node: NodeID) -> Events {
        Events(.request(.accepted(id, node)))
    }
}

extension WaitingRequest {
    /// The event that ends the wait for evidence.
    package var ended: Event { .request(.waitEnded(request.id, request.action.node)) }

    /// The events that end the wait with a refusal.
    package func refused(_ refusal: Refusal, proofs: [Proof] = []) -> Events {
        Events(ended).then([.request(.rejected(request.id, refusal, proofs: proofs))])
    }
}

extension Change {
    /// The answers to all requests that wait for the change. A stalled change has answered them already.
    ///
    /// - Parameter refusal: why the change has failed; nil if it has succeeded.
    package func answers(_ refusal: Refusal?) -> [Event] {
        isStalled ? [] : requests.map { .request(.completed($0, refusal)) }
    }
}
