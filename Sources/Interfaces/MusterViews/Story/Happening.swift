internal import MusterModel

/// What an event means for a story.
enum Happening {
    /// Something new, such as a failure or a request. It begins an episode if no matter is open.
    case origin
    /// Something that may follow from earlier events. It begins an episode only after a quiet time.
    case sequel
    /// A problem that an agent reports. It follows only from what has happened just before.
    case trouble
    case opens(Matter)
    /// The waits of the matter end with it.
    case closes(Matter)
    case tells(Statement)
    /// The work waits from now on. Its earlier wait ends.
    case waits(Work, Statement)
    case continues(Work)

    /// Something that has begun, and keeps the episode going until it ends.
    enum Matter: Hashable {
        case silence(NodeID)
        /// The node is new, was removed, or may not take part.
        case outside(NodeID)
        case problem(NodeID)
        case conflict(NodeID)
        case hold(NodeID, permit: RequestID?)
        case drain(NodeID)
        case removalDelay(NodeID)
        case change(NodeID)
        case move(GroupID)
    }

    /// The part of a matter that can wait.
    struct Work: Hashable {
        let matter: Matter
        let node: NodeID
        var group: GroupID?

        func goesOn(in state: ClusterState) -> Bool {
            if case .removalDelay = matter {
                return state.nodes[node].map { $0.removal != nil || $0.leaving } ?? false
            }
            return state.seats.of(group).contains { $0.node == node && !$0.isDone }
        }
    }

    /// A sentence in two parts. The groups, or the length of a wait, stand between them.
    struct Statement {
        let start: String
        var group: GroupID?
        var end = ""
        var refusal: Refusal.Code?
        /// Nil: the time of the decision.
        var at: Timestamp?
        /// Whether it tells a result. For several groups, that is reached with the last one.
        var isResult = false
        /// Whether it tells a lasting state. Its repetition is then no second event.
        var isState = false

        /// Whether both say the same, apart from the group and the numbers of a refusal.
        func isLike(_ other: Statement) -> Bool {
            start == other.start && refusal == other.refusal && (refusal != nil || end == other.end)
        }
    }

    static func says(_ sentence: String, _ refusal: Refusal? = nil) -> Happening {
        let reason = refusal.map { ": " + $0.sentence } ?? ""
        return .tells(Statement(start: sentence, end: reason, refusal: refusal?.code))
    }
}
