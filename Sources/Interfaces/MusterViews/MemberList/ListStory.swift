package import MusterJournal
internal import MusterList
package import MusterModel
internal import MusterState
internal import MusterWire

/// What `muster why` tells of a node in a list of members. Such a node has few events, so all are told.
package struct ListStory {
    private let name: NodeID
    private let state: ClusterState

    /// Nil for a Raft cluster.
    package init?(of name: NodeID, in state: ClusterState) {
        guard state.hasMemberList else { return nil }
        self.name = name
        self.state = state
    }

    /// The state of the node and its cause.
    ///
    /// - Parameter entries: decisions about the node, oldest first.
    package func summary(_ entries: [HistoryEntry]) -> String {
        guard let node = state.nodes[name] else {
            return removal(in: entries) ?? "cluster \(state.id) does not know \(name)"
        }
        let standing =
            if state.membership(of: name) == .removed, let removal = removal(in: entries) {
                removal
            } else {
                "\(name) "
                    + (node.listing.memberSince.map { "has been a member since version \($0)" }
                        ?? "is not a member")
                    + ", and has been \(node.liveness.rawValue) since \(Messages.moment(node.livenessSince))"
            }
        let details: [String?] = [
            node.listing.source.map { "it is copying the data from \($0)" },
            state.refusalStillInEffect(of: name)?.sentence,
            node.removal.map(words),
            node.staysByRequest ? "somebody has cancelled its removal" : nil,
        ]
        let remarks = node.listing.node.map { StandingWords(node: $0).remarks } ?? []
        return ([standing] + remarks + details.compactMap(\.self)).joined(separator: "; ")
    }

    func happenings(_ event: Event, _ narrator: Narrator) -> [Happening] {
        switch event {
        case .cluster, .list(.joinAbandoned): return []
        case .request: return narrator.happenings(event)
        case .removal(.cancelled(_, .heard)): return [.says("the removal of \(name) is cancelled")]
        default:
            let isNamed =
                switch event {
                case .node(.held), .list(.standing(_, .drained)): true
                default: false
                }
            let person =
                narrator.decision.principal == nil || isNamed
                ? "" : "; asked by \(narrator.person)\(narrator.givenReason)"
            return [
                .tells(
                    .init(
                        start: Messages.sentence(event, state.policy), end: person,
                        refusal: event.obstacle?.code))
            ]
        }
    }

    private func words(_ removal: PendingRemoval) -> String {
        if let blocked = removal.blocked { return "its removal is blocked: \(blocked.sentence)" }
        return state.policy?.removal == .act
            ? "its removal is due at \(Messages.moment(removal.due))"
            : "the policy leaves its removal to a person"
    }

    private func removal(in entries: [HistoryEntry]) -> String? {
        for (index, decision) in entries.map(\.decision).enumerated().reversed() {
            for case .list(.memberRemoved(let command, let why)) in decision.events
            where command.node == name {
                let words = why == .silence ? causeOfAbsence(in: entries[...index]) : nil
                let cause = why == .request ? "" : ", \(words ?? ListSentences.words(why))"
                let author = RequestAuthor(of: decision, InputReader())
                let person = author?.name ?? decision.principal?.text ?? "Muster"
                return "\(name) was removed at \(Messages.moment(decision.at)) by \(person)\(cause)"
            }
        }
        return nil
    }

    /// What has last made the node down; nil if these decisions do not show it.
    private func causeOfAbsence(in entries: ArraySlice<HistoryEntry>) -> String? {
        for event in entries.flatMap(\.decision.events).reversed() {
            switch event {
            case .list(.wentDown(name, let reason)):
                return "because it was reported as down" + Narrator.quoted(reason)
            case .node(.down(name, _, _)): return "because it stayed silent"
            default: continue
            }
        }
        return nil
    }
}
