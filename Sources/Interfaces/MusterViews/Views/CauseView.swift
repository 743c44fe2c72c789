internal import MusterCore
internal import MusterJournal
package import MusterModel
internal import MusterState
package import MusterWire

/// What led to a decision.
package struct CauseView {
    /// The kind of input.
    package enum Kind: String, CaseIterable, ResultConvertible {
        case fact
        case request
        case timer
        case manager
    }

    package let kind: Kind
    package let sentence: String
    /// The node that the input concerns; nil: the cluster.
    package private(set) var node: NodeID?
    package private(set) var eventID: String?
    /// The attribute `source` of the input. Its publisher has chosen it, and nobody has checked it.
    package private(set) var claimedSource: String?
    /// Who sent the input, and whether its name was checked; nil if the input does not say.
    package private(set) var sender: String?
    /// Nil unless the input is a request.
    package private(set) var author: RequestAuthor?
    /// The kind of a change to the journal itself.
    package private(set) var managerWord: String?

    package init(_ decision: Decision, _ inputs: InputReader) {
        switch decision.cause {
        case .timer(let subject):
            kind = .timer
            (sentence, node) = Self.words(subject, decision.stepPlace?.node)
        case .manager(let cause):
            kind = .manager
            managerWord = "\(cause.kind)"
            sentence = Self.words(cause, of: decision)
        case .input(let position, _, let event):
            // The manager could read the input, but this version may be older.
            let incoming = try? inputs.read(position.partition.topic, causeEvent: event)
            eventID = incoming?.event.id
            claimedSource = incoming?.event.source
            author = incoming.flatMap(RequestAuthor.init)
            sender =
                author?.origin ?? incoming?.event.authenticated.map { "authenticated as \($0)" }
            kind = position.partition.topic == .requests ? .request : .fact
            node = incoming.flatMap { Self.node(of: $0.message) }
            sentence =
                (incoming.map { Self.words($0.message, inList: decision.isOfList) } ?? "an input")
                + " (\(position))"
        }
    }

    /// - Parameter mover: the node whose step was advanced; nil: none.
    private static func words(_ subject: Subject, _ mover: NodeID?) -> (String, NodeID?) {
        switch subject {
        case .liveness: ("the times of the last heartbeats", nil)
        case .removal(let node): ("the removal deadline of \(node.text)", node)
        case .change(let node): ("the progress of the change of \(node.text)", node)
        case .announcements: ("the log has acknowledged announcements", nil)
        case .placement: ("on which nodes the replicas are", nil)
        case .seats(let group):
            mover.map { ("the progress of the change of \($0.text) in \(group.text)", $0) }
                ?? ("the wanted members of \(group.text)", nil)
        case .old(let old): (old.displayText, old.node)
        case .blindness(let blindness?):
            ("the manager may be cut off: " + Messages.words(blindness), nil)
        case .request(let id):
            ("the request \(id.text), which waits for new reports, is decided again", nil)
        case .blindness(nil): ("the manager is not cut off", nil)
        }
    }

    private static func words(_ cause: ManagerCause, of decision: Decision) -> String {
        switch cause {
        case .unreadable(let position, _):
            "no decision about the input at \(position) was possible; the input is in quarantine"
        case .skipped(let sequence, let hash, let reason):
            "the damaged record \(sequence) (\(hash)) was skipped"
                + (reason.isEmpty ? "" : ": \(reason)")
        case .inputsLost(let place, let from, let next, let reason):
            "inputs of \(place) from offset \(from) on were lost and skipped; reading continues at "
                + "offset \(next)"
                + (reason.isEmpty ? "" : ": \(reason)")
        case .restored(let taken, let reason):
            "the journal was restored from a backup of \(Messages.moment(taken)); all removal delays "
                + "start again" + (reason.isEmpty ? "" : ": \(reason)")
        case .recordsLost: JournalGap(recordedBy: decision, after: decision.at)?.sentence ?? ""
        }
    }

    /// The node that an input concerns; nil: the cluster.
    private static func node(of message: InputMessage) -> NodeID? {
        // A report is about groups.
        if case .fact(.groupObserved) = message.content { return nil }
        return message.node
    }

    private static func words(_ message: InputMessage, inList: Bool) -> String {
        switch message.content {
        case .request(let request):
            let reason = request.reason.isEmpty ? "" : ", \"\(request.reason)\""
            let wish = Messages.asked(request.action, inList: inList)
            return "\(request.principal.text) requests: \(wish)\(reason)"
        case .heartbeat(let heartbeat): return "a heartbeat of \(heartbeat.identity.node.text)"
        case .report(let report): return "a report of \(report.observer.node.text)"
        case .fact(let fact): return Messages.sentence(fact)
        }
    }
}
