package import MusterValues

/// The answer of the rules to one input.
package struct ListOutcome: Sendable {
    /// Empty if there is nothing to do.
    package var events: [ListEvent] = []
    /// The earliest time at which the answer can change by itself; nil if it cannot.
    package var wakeUp: Timestamp?
    /// Whether a newer proof that the log works can change the answer before that.
    package var awaitsProof = false
}

extension MemberList {
    /// The events that follow from an input. The same arguments give the same result in every process.
    ///
    /// | input | start reading at |
    /// |---|---|
    /// | a lifecycle event | `Lifecycle` |
    /// | a request | `Requests` |
    /// | a check of a node | `Silence`, then `Rivals`, `Displacements` and `Joins` |
    /// | a check of a removal | `Removals` |
    /// | the other checks | `Upkeep` |
    ///
    /// - Parameter now: the log's time, not before `at`.
    package func decide(_ input: ListInput, given evidence: ListEvidence, at now: Timestamp)
        -> ListOutcome
    {
        var draft = Draft(self, evidence, at: now)
        switch input {
        case .lifecycle(let event, let digest, let record):
            if digest.map(recentEvents.contains) == true { break }
            let place = record.map { LogPlace($0.position, appended: $0.appended, decided: now) }
            Lifecycle.decide(event, at: place ?? LogPlace(partition: 0, time: now), &draft)
        case .otherKind(let event): Lifecycle.refuseOtherKind(event, &draft)
        case .opinion(let name, let observer, let isUp):
            draft.decide(about: name) { Silence.weighOpinion(of: observer, isUp: isUp, &$0) }
        case .request(let request, let appended): Requests.answer(request, appended, &draft)
        case .check(.node(let name)):
            draft.decide(about: name) { node in
                Silence.advance(&node)
                Rivals.advance(&node)
                Displacements.advance(&node)
                Joins.advance(&node)
            }
        case .check(.removal(let name)): draft.decide(about: name, Removals.advance)
        case .check(.periodic): Upkeep.checkPeriodically(&draft)
        case .check(.blindness(let why)): Upkeep.noteBlindness(why, &draft)
        case .check(.announcements(let version)): Upkeep.notePublished(version, &draft)
        }
        return draft.outcome
    }

    /// Every check that can have a result. Removals come last, because they depend on who is still up.
    package var allChecks: [ListCheck] {
        let watched = nodes.all.lazy.filter {
            $0.isWatched(under: policy) || $0.isCandidate || $0.liveness == .suspect
                || $0.rival != nil
        }
        return [.periodic] + watched.map(\.name).sorted().map(ListCheck.node)
            + index.departing.map(ListCheck.removal)
    }

    /// What an event about any node can let continue. If the first queued nodes get no source, the others
    /// get none either.
    package var waitingChecks: [ListCheck] {
        let queued = Array(index.queued.prefix(proposals.open.count + 1))
        return (queued + index.unsettled).map(ListCheck.node)
            + waitingRemovals.map(ListCheck.removal)
    }

    /// Among many, the others need a check only after their own events, and at their deadlines.
    private var waitingRemovals: [NodeID] {
        guard hasManyDepartures else { return Array(index.departing) }
        let proposed = proposals.open.filter { $0.automation == .removal }.map(\.node)
        return proposed + index.awaitingOthers + (hasOutage ? [] : Array(index.awaitingOutageEnd))
    }

    /// Rule 10.6: whether a decision about each member that goes is too much for one event.
    package var hasManyDepartures: Bool { index.departing.count > 16 }
}

extension ListEvent {
    /// Whether it gives the list a policy.
    package var configuresList: Bool { if case .list(.configured) = self { true } else { false } }

    /// Whether `allChecks` are due after a check has given this event. Otherwise `waitingChecks` are enough.
    package var needsAllChecks: Bool {
        switch self {
        case .list(.announced): false
        case .list, .node(_, .holdEnded), .node(_, .forgotten): true
        case .node, .request: false
        }
    }
}
