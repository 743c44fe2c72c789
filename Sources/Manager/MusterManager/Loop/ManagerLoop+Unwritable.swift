internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

// A decision may be too large for the log. The cluster continues without it, `muster status`
// reports it, and a requester gets an answer.

extension ManagerLoop {
    /// A decision that is too large to be appended.
    struct Unwritable: Error, CustomStringConvertible {
        let bytes: Int
        let limit: Int

        var description: String {
            "the record has \(bytes) bytes, and at most \(limit) can be written"
        }
    }

    /// Puts the input or the timer of the decision into quarantine.
    ///
    /// - Returns: the token of the record that was written instead; nil if there is none.
    mutating func leaveOut(
        _ decision: Decision, _ error: Unwritable, _ index: Int
    ) -> UInt64? {
        let cluster = reader.clusters.span[index].state.id
        guard case .timer(let subject) = decision.cause else {
            say(.error, "a decision was not written: \(error)", cluster)
            return answerUnwritten(decision, error, index)
        }
        // A timer is evaluated repeatedly, but the problem is reported once.
        guard pipelines[index].leftOut.insert(subject).inserted else { return nil }
        let sentence =
            "a decision about \(subject.words) of \(cluster) cannot be written: \(error)"
        say(.error, sentence, cluster)
        let partition = reader.clusters.span[index].partition
        let place = Position(
            TopicPartition(.journal, partition), reader.positions[partition] ?? .zero)
        quarantine(JSONReadError(sentence: sentence), place)
        return nil
    }

    /// Puts the input into quarantine and writes a small record in its place, so that the cluster
    /// continues. The record refuses a request, so that the requester gets an answer.
    private mutating func answerUnwritten(
        _ failed: Decision, _ error: Unwritable, _ index: Int
    ) -> UInt64? {
        guard case .input(let position, let appended, let event) = failed.cause else { return nil }
        let reason = JSONReadError(
            sentence: "the decision about this input cannot be written: \(error)")
        quarantine(reason, position, value: event)
        var small = failed
        small.cause = .manager(.unreadable(position, appended: appended))
        small.events = refusal(of: event, on: position.partition.topic, error)
        small.evidence = nil
        // A record of this size can always be written.
        return try? send(small, index)
    }

    private func refusal(
        of event: [UInt8], on topic: Topic, _ error: Unwritable
    ) -> [Event] {
        // The input could be read before. Only requests get an answer.
        guard let input = try? inputs.read(topic, causeEvent: event),
            case .request(let request) = input.message.content
        else { return [] }
        let refusal = Refusal.tooLarge("\(error)")
        return [.request(.rejected(request.id, refusal, proofs: []))]
    }
}

extension Subject {
    /// The subject as words of a sentence.
    fileprivate var words: String {
        switch self {
        case .liveness: "the liveness of the nodes"
        case .removal(let node): "the removal of \(node)"
        case .change(let node): "the change of \(node)"
        case .placement: "the nodes of all replicas"
        case .seats(let group): "the wanted members of \(group)"
        case .old(let old): old.words
        case .request(let id): "the request \(id)"
        case .blindness: "whether the manager is cut off"
        }
    }
}
