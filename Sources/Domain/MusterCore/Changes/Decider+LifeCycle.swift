internal import MusterModel

// Rules 6.1 and 9.5: one life cycle for the change of a node and for the move of a replica. An intent
// only asks for seats and answers requests. It decides the order of nothing.

extension Decider {
    /// What an intent that has begun does next. The first line that applies decides.
    func verdict(on intent: Intent) -> Verdict {
        let own = seats.of(intent.owner)
        if let wait = waitBeforeJudging(intent, own) { return wait }
        if let events = endOfOldForm(intent, own) { return .act(events) }
        if let why = whyMoot(intent, own) { return .act(end(intent, own, why)) }
        if case .ofNode(let change) = intent, !change.risks.isEmpty,
            let waiver = lastCopyGuard(of: change.node)?.waiver(by: change)
        {
            return .act(Events(waiver))
        }
        if let next = afterFailure(of: intent, own) { return next }
        if let late = Events(want(lateSeats(of: intent, own), for: intent.change)) {
            return .act(late)
        }
        return waitForSeats(of: intent, own) ?? finish(intent, own)
    }

    // MARK: The beginning

    /// Why automation does not begin an intent now; nil if it does.
    ///
    /// What would end it keeps it from beginning, so no decisions can alternate between the two.
    func obstacle(toBeginning intent: Intent, with wanted: [Seat]) -> Wait? {
        whyMoot(intent, wanted).map { wait(for: $0, since: intent.change.began) }
            ?? pauseInSeries(before: intent)
    }

    /// The events that record an intent and its seats. They replace those of the owner's earlier one.
    func start(_ intent: Intent, _ wanted: [Seat], _ proofs: [Proof] = []) -> Events {
        let record: Event =
            switch intent {
            case .ofNode(let change): .change(.started(change, proofs: proofs))
            case .move(let move, let group): .move(.started(group, move, proofs: proofs))
            }
        return Events(record).then(want(wanted, for: intent.change))
    }

    // MARK: In progress

    /// What has to be known or over before anybody can say whether the intent is still needed.
    private func waitBeforeJudging(_ intent: Intent, _ own: [Seat]) -> Verdict? {
        switch intent {
        case .ofNode(let change):
            // A change that has failed first takes back what it has added.
            return change.isStalled ? wait(forAnyOf: own, where: cluster.isOpen) : nil
        case .move(let move, let group):
            // The outcome of a command decides what the group needs.
            if let busy = own.first(where: { $0.step.outstanding?.command.require != nil }) {
                return wait(for: busy)
            }
            // Thousands of repairs may wait for their turn. Only then it matters whether they are needed.
            let isJudged = move.why.isBalance || hasTurn(group) || isOvertaken(move, in: group)
            return isJudged ? nil : waitForTurn(of: move)
        }
    }

    /// The seats that a running intent wants and has not asked for. A group may appear at any time, and
    /// somebody may add a node that leaves to one.
    private func lateSeats(of intent: Intent, _ own: [Seat]) -> [Seat] {
        guard case .ofNode(let change) = intent, own.first?.want != .stopped else { return [] }
        let followsGroups =
            change.kind == .join ? nodes[change.node]?.liveness == .up : change.kind.takesOut
        return followsGroups ? seats(for: intent, isRunning: true) : []
    }

    /// A wait for the seats in groups that are not reality yet; nil if all are.
    private func waitForSeats(of intent: Intent, _ own: [Seat]) -> Verdict? {
        switch intent {
        case .ofNode: wait(forAnyOf: own) { $0.group != nil && cluster.isOpen($0) }
        case .move(let move, let group):
            wait(forAnyOf: own).map { hasTurn(group) ? $0 : waitForTurn(of: move) }
        }
    }

    // MARK: The end

    /// What follows if a step has failed for good, now or before; nil if none has.
    ///
    /// A node keeps its intent and tries it again. A group may have other targets, so its move ends, and
    /// placement chooses anew.
    private func afterFailure(of intent: Intent, _ own: [Seat]) -> Verdict? {
        switch intent {
        case .ofNode(let change) where change.isStalled: verdict(onStalled: change, own)
        case .ofNode(let change): onAnotherDisk(change, own) ?? afterFailedStep(of: change, own)
        case .move: own.lazy.compactMap(\.step.failure).first.map { .act(end(intent, own, $0)) }
        }
    }

    /// The rest of an intent whose groups are as it wants them.
    private func finish(_ intent: Intent, _ own: [Seat]) -> Verdict {
        switch intent {
        case .ofNode(let change): finish(change, chore: own.first { $0.group == nil })
        case .move: .act(end(intent, own, nil))
        }
    }

    /// Ends an intent and answers the requests that wait for it.
    ///
    /// - Parameter refusal: why it is not met; nil: it is.
    func end(_ intent: Intent, _ own: [Seat], _ refusal: Refusal?) -> Events {
        guard case .move(let move, let group) = intent else { return end(intent.change, refusal) }
        // A node may stay a learner, but a placed group wants none.
        let cleanup = refusal == nil ? [] : want(givenUp(own), for: move.change)
        return Events(.move(.ended(group, refusal))).after(cleanup)
            .then(answers(move.change, refusal))
    }

    /// The same for the change of a node.
    func end(_ change: Change, _ refusal: Refusal? = nil) -> Events {
        Events(.change(.ended(change.node, refusal))).then(answers(change, refusal))
    }

    /// The answers to all requests that wait for a change. A stalled one has answered them.
    func answers(_ change: Change, _ refusal: Refusal?) -> [Event] {
        change.isStalled ? [] : change.requests.map { .request(.completed($0, refusal)) }
    }
}
