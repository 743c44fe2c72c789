import MusterCommandLine
import MusterJournal
import MusterLog
import MusterLogChoice
package import MusterModel
import MusterReading
import MusterRuntime
import MusterState
package import MusterViews
import MusterWire

/// Sends a request and waits for its result, or makes a dry run.
package struct RequestRun: Sendable {
    package let request: Request
    let requester: any Requester
    let limit: Duration?
    let isDry: Bool
    let sent: SentRequests
    private let showsProgress: Bool

    /// - Parameters:
    ///   - limit: how long to wait for the outcome; nil: not at all.
    ///   - isDry: whether to predict the outcome, and send nothing.
    ///   - showsProgress: whether a terminal shows the steps while the run waits.
    ///   - sent: records the request when it is sent.
    package init(
        _ request: Request, from requester: any Requester, limit: Duration?, isDry: Bool,
        showsProgress: Bool = false, sent: SentRequests = SentRequests()
    ) {
        var request = request
        request.sender = requester.sender
        self.request = request
        self.requester = requester
        self.limit = limit
        self.isDry = isDry
        self.showsProgress = showsProgress
        self.sent = sent
    }

    /// The outcome at the end of the request, or at the time limit. A request whose id is already
    /// in the journal is not sent again.
    package func outcome() async throws -> RequestOutcome {
        if isDry { return try await dryRun(followedBy: [], areSentTogether: false)[0] }
        return try await requester.withQuery(for: .publish) { query in
            let state = try target(query)
            let known = state.requests.first { $0.id == request.id }
            let begun =
                if let known {
                    try await repeated(known, state, query)
                } else if let waiting = state.waitingRequest(request.id) {
                    repeated(waiting, state)
                } else {
                    try await send(query, state)
                }
            let isOpen = begun.word == .unanswered || begun.word == .accepted
            guard isOpen, let limit else { return begun }
            return try await follow(query, begun, limit)
        }
    }

    /// The cluster of the request. Only a policy may create one.
    private func target(_ query: Query) throws -> ClusterState {
        if case .configure = request.action,
            let name = query.scope.cluster,
            query.projection.reader.state(of: name) == nil
        {
            try sayNew(name, query)
            return ClusterState(id: name, genesis: .zero)
        }
        return try query.cluster()
    }

    /// A typing error in the name would create another cluster.
    private func sayNew(_ name: ClusterID, _ query: Query) throws {
        var names = ClusterNames(known: query.projection.keptClusters.map(\.id))
        try names.refuseOuterSpace(name)
        requester.context.note(
            names.warning(of: name) ?? """
                "\(name.text)" is new, it begins with this request; `muster clusters` lists those \
                that are there
                """)
    }

    /// The outcome so far of an earlier request with the same id.
    private func repeated(
        _ known: RequestRecord, _ state: ClusterState, _ query: Query
    ) async throws -> RequestOutcome {
        var outcome = RequestOutcome(cluster: state.id, request: request, .accepted)
        if let first = try await firstUse(query, state), first != request.action {
            requester.context.note(
                """
                the request id \(request.id.text) was used before, to \(Messages.asked(first, inList: state.hasMemberList)): \
                nothing was sent; leave --id out, or choose another one
                """)
            (outcome.word, outcome.refusal) = (.rejected, Refusal.duplicate())
            return outcome
        }
        requester.context.note(
            """
            the request id \(request.id.text) was used before: nothing was sent, this is its \
            outcome
            """)
        (outcome.word, outcome.refusal) =
            switch known.outcome {
            case .accepted: (.accepted, nil)
            case .completed: (.completed, nil)
            case .rejected(let refusal): (.rejected, refusal)
            case .failed(let refusal): (.failed, refusal)
            }
        outcome.version = state.membershipVersion
        outcome.policy = state.policy
        return outcome
    }

    /// The same if that request still waits for evidence.
    private func repeated(_ waiting: WaitingRequest, _ state: ClusterState) -> RequestOutcome {
        var outcome = RequestOutcome(cluster: state.id, request: request, .unanswered)
        if waiting.request.action == request.action {
            outcome.awaited = waiting.refusal
        } else {
            (outcome.word, outcome.refusal) = (.rejected, Refusal.duplicate())
        }
        return outcome
    }

    /// Returns the action of the first request with this id; nil if it is too old to be found.
    private func firstUse(_ query: Query, _ state: ClusterState) async throws -> Request.Action? {
        let head = state.head.sequence.value
        let inputs = InputReader()
        // The first use is usually recent.
        for count: UInt64 in [200, 20_000] {
            let oldest = SequenceNumber(max(1, head - min(head, count)))
            for entry in try await ChainWalk(query, state).decisions(from: oldest).reversed() {
                // The manager could read the input, but this version may be older.
                guard case .input(let position, _, let event) = entry.decision.cause,
                    position.partition.topic == .requests,
                    case .request(let known)? = try? inputs.read(.requests, causeEvent: event)
                        .message.content, known.id == request.id
                else { continue }
                return known.action
            }
        }
        return nil
    }

    // MARK: Dry run

    /// The outcomes that this request and the following ones would have, up to the first that would fail.
    ///
    /// - Parameter areSentTogether: whether none waits for an earlier one, or is left out after a failure.
    package func dryRun(followedBy others: [RequestRun], areSentTogether: Bool) async throws
        -> [RequestOutcome]
    {
        let awaitsEach = !areSentTogether && limit != nil
        return try await requester.withQuery(for: .read) { query in
            query.sayFreshness()
            let state = try target(query)
            var series = DryRunSeries(
                state, try await query.evidence(of: state), at: query.now, awaitsEach: awaitsEach)
            var outcomes: [RequestOutcome] = []
            for request in [request] + others.map(\.request) {
                if state.requests.contains(where: { $0.id == request.id }) {
                    requester.context.note(
                        "the request id \(request.id.text) was used before, so the request would have no "
                            + "effect")
                }
                let outcome = series.outcome(of: request, namesCluster: query.namesCluster)
                outcomes.append(outcome)
                if awaitsEach, outcome.exitCode != .ok { break }
            }
            return outcomes
        }
    }

    // MARK: Sending

    private func send(_ query: Query, _ state: ClusterState) async throws -> RequestOutcome {
        let message = InputMessage(state.id, .request(request))
        var record = message.outgoing(
            EventOrigin(
                id: request.id.text, source: "/muster/cli",
                time: Timestamp(milliseconds: requester.context.now()),
                correlation: request.id.text))
        if let credential = requester.credential {
            record.headers.append(
                Header(name: Array("ce_authenticated".utf8), value: Array(credential.utf8)))
        }
        // An unreadable request would never be answered.
        do throws(JSONReadError) {
            _ = try InputReader().read(
                record.topic, key: record.key, headers: record.headers, value: record.value)
        } catch {
            throw CommandError.usage("the request cannot be sent: \(error.sentence)")
        }
        if let warning = Messages.beforeRemoval(request.action, state) {
            requester.context.note("\(warning)")
        }
        let partition = query.projection.reader.partition(of: state.id) ?? 0
        sent.begin(request, of: query.namesCluster ? state.id : nil, inList: state.hasMemberList)
        let (position, appended) = try await query.log.append(record, to: partition)
        sent.confirm(request.id)
        var outcome = RequestOutcome(
            cluster: state.id, request: request, limit == nil ? .appended : .unanswered)
        outcome.background = Messages.oldData(request.action, state)
        outcome.position = position
        outcome.appended = appended
        outcome.policy = state.policy
        outcome.version = state.membershipVersion
        return outcome
    }

    /// Follows the journal from the end of the query, up to the end of the request or the time
    /// limit.
    private func follow(
        _ query: Query, _ begun: RequestOutcome, _ limit: Duration
    ) async throws -> RequestOutcome {
        try await query.follow(withEvents: true) { follower in
            var outcome = begun
            try await follow(follower, &outcome, limit)
            guard let state = follower.state(of: outcome.cluster) else { return outcome }
            let isRefused = outcome.word == .rejected
            outcome.namesCluster = query.namesCluster
            let now = max(query.present, state.at)
            let evidence =
                isRefused
                ? try await query.evidence(of: [state], at: now)[state.id] ?? Evidence() : nil
            outcome.explain(state, evidence, at: now)
            return outcome
        }
    }

    private func follow(
        _ follower: JournalFollower, _ outcome: inout RequestOutcome, _ limit: Duration
    ) async throws {
        let begin = ContinuousClock.now
        let end = begin + limit
        let live = LiveLines(requester.context)
        defer { live.end() }
        while .now < end {
            show(live, follower, outcome, since: .now - begin)
            let pause: Duration = live.isShown ? .milliseconds(250) : .seconds(1)
            for entry in try await follower.nextWithStates(waitingUpTo: min(end - .now, pause))
            where entry.cluster == outcome.cluster {
                if let failure = failure(entry) { outcome.about = [failure] }
                let decision = entry.decision
                guard concerns(decision) else { continue }
                outcome.sequence = entry.sequence
                outcome.at = decision.at
                var after = entry.after
                // What automation does next can be about any node, and a list has only an excerpt here.
                if after.hasMemberList, decision.events.contains(where: \.releasesAutomation) {
                    after = follower.state(of: outcome.cluster) ?? after
                }
                let isOver = outcome.take(
                    decision.events, from: entry.before, to: after, at: decision.at)
                if isOver { return }
            }
        }
        if let change = change(follower, outcome) {
            outcome.steps = GroupStep.all(of: change)
        } else if outcome.word == .accepted, let state = follower.state(of: outcome.cluster),
            state.hasMemberList
        {
            outcome.about.append(state.copyProgress(for: request.action))
        } else if outcome.word == .accepted, let node, takesReplicasAway,
            let state = follower.state(of: outcome.cluster)
        {
            outcome.steps = state.moves(from: node).flatMap(GroupStep.all(of:))
            outcome.about.append(
                "\(node.text) still has \(counted(state.groups(of: node).count, "replica"))")
        }
    }

    /// An agent's report of a failed command of this change; nil for other decisions.
    private func failure(_ entry: JournalFollower.Entry) -> String? {
        guard case .input = entry.decision.cause else { return nil }
        let isOurs = entry.decision.events.contains { event in
            guard case .command(.failed(_, let node, let group, _, _)) = event,
                let before = entry.before
            else { return false }
            let change = before.owningChange(of: before.seats[node, group]?.owner ?? .change(node))
            return change?.requests.contains(request.id) ?? false
        }
        return isOurs ? CauseView(entry.decision, InputReader()).sentence : nil
    }

    private func show(
        _ live: LiveLines, _ follower: JournalFollower, _ outcome: RequestOutcome,
        since elapsed: Duration
    ) {
        guard live.isShown, showsProgress else { return }
        let now = Timestamp(milliseconds: requester.context.now())
        if outcome.word == .accepted, let change = change(follower, outcome) {
            let joined = outcome.joined.map { [LiveLines.Line("\($0)")] } ?? []
            live.show(joined + change.lines(now: now))
        } else if outcome.word == .accepted, let node,
            let state = follower.state(of: outcome.cluster)
        {
            live.show(
                state.hasMemberList
                    ? [
                        .init(
                            "\(outcome.wish): \(state.copyProgress(for: request.action)), \(Messages.length(elapsed))"
                        )
                    ]
                    : state.drainLines(of: node, now: now))
        } else if elapsed > .milliseconds(500) {
            let what = EscapedText(outcome.wish)
            let awaited: EscapedText = outcome.awaited == nil ? "a manager" : "new reports"
            live.show([.init("\(what): waiting for \(awaited), \(Messages.length(elapsed))")])
        }
    }

    /// The change that the request waits for, if it is in progress.
    private func change(_ follower: JournalFollower, _ outcome: RequestOutcome) -> ChangeView? {
        follower.state(of: outcome.cluster)?.change(for: request.id, of: node)
    }

    /// The node that the request concerns; nil: the cluster.
    private var node: NodeID? { request.action.node }

    private var takesReplicasAway: Bool {
        switch request.action {
        case .drain, .remove, .replace: true
        default: false
        }
    }

    /// Whether a decision answers the request or follows from it.
    private func concerns(_ decision: Decision) -> Bool {
        decision.correlation == request.id.text
            || decision.events.contains { $0.request == request.id }
    }
}
