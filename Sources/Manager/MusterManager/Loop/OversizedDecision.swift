internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

/// A decision is too large for the log. The cluster continues without the decision, `muster status`
/// reports the problem, and a request is refused.
struct OversizedDecision: Error, CustomStringConvertible {
    let bytes: Int
    let limit: Int

    var description: String {
        "the record has \(bytes) bytes, and at most \(limit) can be written"
    }

    var quarantineReason: JSONReadError {
        JSONReadError(sentence: "the decision about this input cannot be written: \(self)")
    }

    func sentence(about subject: Subject, of cluster: ClusterID) -> String {
        "a decision about \(subject.words) of \(cluster) cannot be written: \(self)"
    }

    /// A small decision that covers the same input. If the input is a request, the substitute
    /// refuses it.
    func substitute(for decision: Decision, _ inputs: InputReader) -> Decision {
        guard case .input(let position, let appended, let event) = decision.cause else {
            return decision
        }
        var small = decision
        small.cause = .manager(.unreadable(position, appended: appended))
        small.evidence = nil
        small.events = []
        // An input that cannot be read is no request, so nobody waits for an answer.
        if let input = try? inputs.read(position.partition.topic, causeEvent: event),
            case .request(let request) = input.message.content
        {
            small.events = [
                .request(.rejected(request.id, Refusal.tooLarge(description), proofs: []))
            ]
        }
        return small
    }
}

extension Subject {
    /// The subject as words of a sentence.
    fileprivate var words: String {
        switch self {
        case .liveness: "the liveness of the nodes"
        case .announcements: "the published announcements"
        case .removal(let node): "the removal of \(node)"
        case .change(let node): "the change of \(node)"
        case .placement: "the nodes of all replicas"
        case .seats(let group): "the wanted members of \(group)"
        case .old(let old): old.displayText
        case .request(let id): "the request \(id)"
        case .blindness: "whether the manager is cut off"
        }
    }
}
