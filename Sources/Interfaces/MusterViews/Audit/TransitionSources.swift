internal import MusterJournal
internal import MusterModel
internal import MusterWire

/// Answers the question: which source does the event behind a transition claim?
///
/// That event is often not the input of the decision. For example, a timer removes a node five minutes after its
/// `nodeDown`. So this type gets the decisions of one cluster in their order, and remembers such inputs.
struct TransitionSources {
    /// The causes are kept unparsed, because most of them lead to no transition.
    private var starts: [NodeID: Decision.Cause] = [:]
    private var downs: [NodeID: Decision.Cause] = [:]
    private var leaves: [NodeID: Decision.Cause] = [:]

    /// Takes the next decision, before its transitions are asked about.
    mutating func note(_ decision: Decision) {
        for event in decision.events {
            switch event {
            case .node(.started(let up, _)), .list(.cameUp(let up)):
                starts[up.identity.node] = decision.cause
                downs[up.identity.node] = nil
            case .node(.down(let node, _, _)), .list(.wentDown(let node, _)):
                downs[node] = decision.cause
            case .node(.returned(let node, _)): downs[node] = nil
            case .node(.leaveAnnounced(let node, _)): leaves[node] = decision.cause
            default: continue
            }
        }
    }

    mutating func source(
        of transition: MemberTransition, in decision: Decision, _ inputs: InputReader
    ) -> String? {
        let node = transition.node
        defer { if transition.after == nil { forget(node) } }
        if let author = transition.motive.author { return author.claimedSource }
        let own = Self.input(decision.cause, inputs)
        let earlier: Decision.Cause? =
            if transition.motive.cause == .external {
                nil
            } else if transition.after != nil {
                // The report of a leader only confirms an arrival.
                own?.message.node == node && decision.isOfList ? nil : starts[node]
            } else if transition.motive.cause == .leave {
                leaves[node]
            } else {
                downs[node]
            }
        guard let earlier else { return own?.event.source }
        return Self.input(earlier, inputs)?.event.source
    }

    private mutating func forget(_ node: NodeID) {
        (starts[node], downs[node], leaves[node]) = (nil, nil, nil)
    }

    private static func input(_ cause: Decision.Cause, _ inputs: InputReader) -> InputReader
        .Incoming?
    {
        guard case .input(let position, _, let event) = cause else { return nil }
        // The manager could read the input, but this version may be older.
        return try? inputs.read(position.partition.topic, causeEvent: event)
    }
}
