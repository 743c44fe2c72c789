import MusterFormat
package import MusterList
import MusterListMessages
package import MusterManagerCore
package import MusterValues

/// Runs the rules of a `MemberList` in a manager.
///
/// Only a request or a takeover leads to a look at all nodes. After a lifecycle event, the machine checks the
/// nodes that it has changed, and those that wait for something. After a heartbeat, it checks the node if that is
/// news about it. At a deadline, it repeats the checks that have named that time.
package struct ListMachine: StateMachine {
    /// An input with the correlation of everything that follows from it.
    package struct Input: Sendable {
        package var content: ListInput
        package var correlation: String

        package init(_ content: ListInput, correlation: String) {
            self.content = content
            self.correlation = correlation
        }
    }

    private var heartbeats = ListHeartbeats()
    /// The nodes that the next evaluation checks besides its usual subjects.
    private var nodesToCheck: Set<NodeID> = []
    /// The other checks that it has to make.
    private var furtherChecks: Set<ListCheck> = []
    /// The version up to which it records that the commands are published; nil if there is nothing to record.
    private var publishedVersion: MembershipVersion?
    private var worklist = SubjectWorklist<ListCheck, ListEvent>([])
    /// Whether the last evaluation has stopped before its end.
    private var isUnfinished = false
    private var timers = CheckTimers()

    package init() {}

    // MARK: Inputs

    package static func isRequest(_ input: Input) -> Bool {
        if case .request = input.content { true } else { false }
    }

    package mutating func decision(
        on input: Input, _ heard: Heard, event: [UInt8], in list: MemberList, _ turn: Turn
    )
        -> (decision: ListDecision, then: Urge)?
    {
        let evidence = heartbeats.evidence(for: input.content, in: list, turn)
        let events = list.decide(input.content, given: evidence, at: turn.at).events
        if events.isEmpty { return nil }
        var decision = ListDecision(
            at: turn.at, cause: .input(heard.position, appended: heard.appended, event: event),
            manager: turn.manager, events: events)
        (decision.evidence, decision.correlation) = (evidence, input.correlation)
        (decision.digest, decision.principal) = (input.content.digest, input.content.principal)
        decision.statement = input.content.statement
        return (decision, Self.isRequest(input) || !list.isConfigured ? .full : .partial)
    }

    package static func substitute(
        for decision: ListDecision, on input: Input, because reason: String
    ) -> ListDecision {
        guard case .input(let position, let appended, _) = decision.cause else { return decision }
        var small = ListDecision(
            about: .unreadable(position, appended: appended), at: decision.at, by: decision.manager)
        if case .request(let request, _) = input.content {
            small.events = [.request(request.id, .rejected(.tooLarge(reason)))]
        }
        return small
    }

    // MARK: Evaluations

    package mutating func beginEvaluation(
        of list: MemberList, _ urge: Urge, _ sight: SightChange?, at time: Timestamp,
        deadline: Timestamp?
    ) {
        let isFull = urge == .full || worklist.events.contains(where: \.needsAllChecks)
        // The decision to watch a node may have been lost, and its heartbeat may have been its last.
        if isFull, list.policy.liveness == .auto {
            for node in list.nodes.all
            where node.heartbeatKind == nil && heartbeats.hasHeard(node.name) {
                nodesToCheck.insert(node.name)
            }
        }
        if isUnfinished { furtherChecks.formUnion(worklist.unfinished) }
        // A list's time never goes back, so its checks may run at a later time than that of the log.
        if urge >= .timed { furtherChecks.formUnion(timers.takeDue(at: max(time, list.at))) }
        let first =
            takeChecksOfNodes() + (publishedVersion.take().map { [.announcements($0)] } ?? [])
            + (sight.map { [.blindness($0.blindness)] } ?? [])
        worklist = SubjectWorklist(first + takeOtherChecks(of: list, all: isFull))
        isUnfinished = true
    }

    package mutating func nextDecision(in list: MemberList, _ turn: Turn) -> ListDecision? {
        while true {
            for (place, check) in zip(worklist.candidates.indices, worklist.candidates) {
                let evidence = heartbeats.evidence(for: .check(check), in: list, turn)
                let outcome = list.decide(.check(check), given: evidence, at: turn.at)
                timers.note(outcome, of: check, at: turn.at)
                if outcome.events.isEmpty { continue }
                var decision = ListDecision(
                    at: turn.at, cause: .timer(worklist.takeDecidingSubject(at: place)),
                    manager: turn.manager,
                    events: outcome.events)
                decision.evidence = evidence
                return decision
            }
            isUnfinished = !worklist.events.isEmpty
            guard isUnfinished else { return nil }
            let needsAll = worklist.events.contains(where: \.needsAllChecks)
            worklist.beginNextPass(
                over: takeChecksOfNodes() + takeOtherChecks(of: list, all: needsAll))
        }
    }

    private mutating func takeOtherChecks(of list: MemberList, all: Bool) -> [ListCheck] {
        let further = exchange(&furtherChecks, with: [])
        if all { return list.allChecks }
        return further.isEmpty ? list.waitingChecks : further.union(list.waitingChecks).inOrder
    }

    private mutating func takeChecksOfNodes() -> [ListCheck] {
        exchange(&nodesToCheck, with: []).sorted().map(ListCheck.node)
    }

    package mutating func noteAppended(_ decision: ListDecision) {
        worklist.noteAppended(decision.events)
    }

    package func deadline(in list: MemberList) -> Timestamp? { timers.next }

    // MARK: Results

    package func view(of node: NodeID, in list: MemberList, listener: UInt64?, correlation: String)
        -> View?
    {
        list.nodes[node].map {
            View(ListMemberRecord($0, in: list).outgoing(correlation: correlation))
        }
    }

    package mutating func notePublished(in list: MemberList, except unacknowledged: Set<CommandID>)
        -> Urge
    {
        let published = list.announcements.prefix { !unacknowledged.contains($0.id) }
        guard let version = published.last?.version else { return .none }
        publishedVersion = version
        return .partial
    }
}

extension ListMachine: HeartbeatListener {
    package mutating func hear(
        _ heartbeat: ListHeartbeat, _ heard: Heard, in list: MemberList, _ hearing: Hearing
    ) -> Urge? {
        guard hearing.isNew || heartbeats.unheard.contains(heartbeat.node) else { return nil }
        let isNews = heartbeats.note(heartbeat, heard, in: list)
        guard list.knows(heartbeat.node) else { return nil }
        guard isNews, list.policy.liveness != .events else { return Urge.none }
        nodesToCheck.insert(heartbeat.node)
        // The end of the history leads to a full evaluation.
        return hearing.isHistoryRead ? .partial : Urge.none
    }

    /// Only the check of a node finds its next deadline, so each event that can bring that forward leads to one.
    package mutating func dropOutdatedEvidence(after decision: ListDecision, in list: MemberList) {
        heartbeats.follow(decision)
        if list.hasManyDepartures {
            for case .node(let node, _) in decision.events
            where list.nodes[node]?.isDeparting == true {
                furtherChecks.insert(.removal(node))
            }
        }
        guard list.policy.liveness != .events else { return }
        for case .node(let node, let event) in decision.events {
            switch event {
            case .cameUp, .returned, .suspected, .standing:
                if list.expectsHeartbeats || heartbeats.hasHeard(node) { nodesToCheck.insert(node) }
            default: break
            }
        }
    }

    package mutating func completeEvidence(in list: MemberList, isHistoryRead: Bool) {}

    package func newestHeard(in list: MemberList) -> Position? { heartbeats.newest?.position }

    /// Workers may die by the hundred. That must not make the manager doubt what it hears of other clusters.
    package func census(of list: MemberList, at time: Timestamp) -> (served: Int, silent: Int) {
        (0, 0)
    }

    package mutating func release() { self = Self() }

    package mutating func beginHistory(from start: Timestamp?, lastDecisionAt: Timestamp) {}

    package mutating func finishHistory(in list: MemberList, summary: Never?) {}

    package mutating func searchForUnheardNodes(in list: MemberList, at time: Timestamp?) {
        guard let time, list.expectsHeartbeats else { return heartbeats.unheard = [] }
        heartbeats.findUnheardNodes(in: list, at: time)
    }

    package var isSearching: Bool { !heartbeats.unheard.isEmpty }
}
