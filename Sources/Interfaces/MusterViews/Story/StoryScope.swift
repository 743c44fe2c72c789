internal import MusterJournal
internal import MusterModel
internal import MusterWire

/// Selects the events that belong to a story, and remembers what earlier decisions tell about them.
struct StoryScope {
    let subject: CausalStory.Subject
    /// The state at the end of the journal.
    let present: ClusterState
    /// The running changes and moves in which the subject has a part.
    private(set) var changes: [NodeID: Change] = [:]
    private(set) var moves: [GroupID: Move] = [:]
    /// The nodes that were removed, and have not been heard starting or returning since.
    private(set) var gone: Set<NodeID> = []
    /// The removed nodes whose running change only stops their server.
    private(set) var nodesToStop: Set<NodeID> = []
    /// What an agent said about the last failed command for each node.
    private(set) var lastFailures: [NodeID: String] = [:]
    /// The groups whose leadership moves only to spread the leaders. That says nothing about a node.
    private var groupsBeingBalanced: Set<GroupID> = []
    /// The requests whose answer comes in a later decision.
    private(set) var waitingRequests: [RequestID: Request] = [:]
    /// Whether no decision is missing so far.
    private(set) var isComplete = true
    /// The members of groups, and how nodes are away. A missing decision may have changed both, so a gap
    /// empties them.
    private(set) var members: [GroupID: [Member]] = [:]
    private(set) var absences: [NodeID: Absence] = [:]
    private(set) var held: Set<NodeID> = []
    /// Whether no node is removed, because too many are silent.
    private(set) var isFrozen = false
    /// Who has asked for the present decision; nil if nobody has, or if that is not known.
    private(set) var author: RequestAuthor?
    private var authors = RequestAuthors()
    private var last = SequenceNumber(0)
    private let inputs = InputReader()

    enum Absence: String { case stopped, silent }

    init(_ subject: CausalStory.Subject, present: ClusterState) {
        self.subject = subject
        self.present = present
    }

    var isOfGroup: Bool { if case .group = subject { true } else { false } }

    mutating func begin(_ entry: HistoryEntry) {
        if entry.sequence != last.next {
            isComplete = false
            members = [:]
            absences = [:]
            held = []
            isFrozen = false
        }
        last = entry.sequence
        author = authors.author(of: entry.decision)
        for case .change(.started(let change, _)) in entry.decision.events
        where hasPart(in: change, startedBy: entry.decision) {
            changes[change.node] = change
            if Self.onlyStopsServer(change, entry.decision) {
                nodesToStop.insert(change.node)
            } else {
                nodesToStop.remove(change.node)
            }
        }
        for case .command(.failed(_, let node, _, _, _)) in entry.decision.events {
            lastFailures[node] = agentWords(behind: entry.decision).map {
                $0.split(whereSeparator: \.isNewline).joined(separator: "; ").cut(toBytes: 300)
            }
        }
    }

    private static func onlyStopsServer(_ change: Change, _ decision: Decision) -> Bool {
        guard change.kind == .remove, change.reason == .policy else { return false }
        return !decision.events.contains { event in
            guard case .seats(.wanted(let seats, change.node)) = event else { return false }
            return seats.contains { $0.group != nil }
        }
    }

    func includes(_ event: Event, of decision: Decision) -> Bool {
        if case .change = event, let node = event.subject.node, changes[node] != nil { return true }
        return switch subject {
        case .node(let node): !onlyBalancesLeaders(event) && concerns(node, event, decision)
        case .group(let group): concerns(group, event)
        }
    }

    /// Takes each event after it was told.
    mutating func note(_ event: Event) {
        switch event {
        case .group(.configurationObserved(let group, _, let list, _)): members[group] = list
        case .move(.started(let group, let move, _)):
            let isOwn = subject == .group(group) || isAboutSubject(move.change)
            moves[group] = isOwn ? move : nil
            groupsBeingBalanced.remove(group)
            if move.balancesLeaders { groupsBeingBalanced.insert(group) }
        case .move(.ended(let group, _)):
            moves[group] = nil
            groupsBeingBalanced.remove(group)
        case .node(.held(let node, _)), .node(.stopAllowed(let node, _, _)): held.insert(node)
        case .node(.released(let node, _, _)), .node(.holdEnded(let node, _, _)): held.remove(node)
        case .cluster(.frozen): isFrozen = true
        case .cluster(.thawed): isFrozen = false
        case .request(.waits(let waiting)): waitingRequests[waiting.request.id] = waiting.request
        case .change(.ended(let node, _)): changes[node] = nil
        case .node(.joined(let node)):
            let owner = change(of: node)?.node ?? node
            changes[owner] = nil
            gone.remove(node)
        case .node(.removed(let node, _, _)):
            changes[node] = nil
            gone.insert(node)
        case .node(.stopAnnounced(let node)): absences[node] = .stopped
        case .node(.suspected(let node, _, nil)), .node(.down(let node, _, _)):
            absences[node] = absences[node] ?? .silent
        case .node(.returned(let node, _)):
            absences[node] = nil
            gone.remove(node)
        case .node(.started(let up, _)):
            absences[up.identity.node] = nil
            gone.remove(up.identity.node)
        default: break
        }
    }

    /// The running change in which the node comes or goes; nil if its start is not known.
    func change(of node: NodeID) -> Change? {
        changes[node] ?? changes.values.first { $0.joiningNode.node == node }
    }

    /// The request that caused the decision; nil if none did.
    func request(behind decision: Decision) -> Request? {
        guard case .request(let request) = input(of: decision)?.content else { return nil }
        return request
    }

    /// The start of a node that caused the decision; nil if none did.
    func announcement(behind decision: Decision) -> NodeUp? {
        guard case .fact(.nodeUp(let up)) = input(of: decision)?.content else { return nil }
        return up
    }

    /// What an agent said about the failure that caused the decision; nil if it said nothing.
    func agentWords(behind decision: Decision) -> String? {
        guard case .fact(.commandFailed(let report, _)) = input(of: decision)?.content else {
            return nil
        }
        return report.detail.isEmpty ? nil : report.detail
    }

    /// Nil without an input, or if only a later release can read it.
    private func input(of decision: Decision) -> InputMessage? {
        guard case .input(let position, _, let event) = decision.cause else { return nil }
        return try? inputs.read(position.partition.topic, causeEvent: event).message
    }

    /// A failure of such a move is told, because Muster may avoid the node afterwards.
    private func onlyBalancesLeaders(_ event: Event) -> Bool {
        switch event {
        case .move(.started(_, let move, _)): move.balancesLeaders
        case .move(.ended(let group, let refusal)):
            groupsBeingBalanced.contains(group) && (refusal?.code ?? .superseded) == .superseded
        case .step, .command: event.subject.group.map(groupsBeingBalanced.contains) ?? false
        default: false
        }
    }

    private func isAboutSubject(_ change: Change) -> Bool {
        subject == .node(change.node) || subject == .node(change.joiningNode.node)
    }

    private func hasPart(in change: Change, startedBy decision: Decision) -> Bool {
        guard case .group(let group) = subject else { return isAboutSubject(change) }
        return decision.events.contains { event in
            guard case .seats(.wanted(let seats, change.node)) = event else { return false }
            return seats.contains { $0.group == group }
        }
    }

    private func concerns(_ node: NodeID, _ event: Event, _ decision: Decision) -> Bool {
        switch event {
        case .cluster: true
        case .group(.driftDetected(_, let appeared, let vanished, let changed)):
            (appeared + vanished + changed).contains(node)
        case .group(.configurationObserved(_, _, let list, _)): list.contains { $0.node == node }
        case .move(.started(_, let move, _)): isAboutSubject(move.change)
        case .move(.ended(let group, _)): moves[group] != nil
        case .request(.rejected(let id, _, _)):
            (waitingRequests[id] ?? request(behind: decision))?.action.node == node
        case .step, .command, .node(.removed):
            event.subject.node.map { $0 == node || isPartner($0, in: event.subject.group) } ?? false
        default: event.subject.node == node
        }
    }

    /// Whether the node takes the place of the subject, or leaves its place to the subject.
    private func isPartner(_ node: NodeID, in group: GroupID?) -> Bool {
        let move = group.flatMap { moves[$0] }
        return change(of: node) != nil || move?.newNode == node || move?.oldNode == node
    }

    private func concerns(_ group: GroupID, _ event: Event) -> Bool {
        switch event {
        case .node(.removed(let node, _, _)), .node(.joined(let node)): changes[node] != nil
        case .node(.returned), .node(.started): isFollowed(event.subject.node, in: group)
        case .node(.down), .removal:
            isFollowed(event.subject.node, in: group) && isMissing(event.subject.node, from: group)
        default: event.subject.group == group
        }
    }

    /// With gaps, the story could tell that a member failed and miss that it returned.
    private func isFollowed(_ node: NodeID?, in group: GroupID) -> Bool {
        isComplete && members[group]?.contains { $0.node == node } == true
    }

    /// The silence of a member that is back has not changed the group.
    private func isMissing(_ node: NodeID?, from group: GroupID) -> Bool {
        guard let node else { return false }
        let members = present.groups[group]?.configuration?.members ?? []
        return present.nodes[node]?.agent == .down || !members.contains { $0.node == node }
    }
}

extension Move {
    fileprivate var balancesLeaders: Bool { oldNode == nil && newNode == nil && why.isBalance }
}
