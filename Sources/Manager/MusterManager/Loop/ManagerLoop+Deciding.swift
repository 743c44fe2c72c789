internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

// The turn of one cluster: consider its queued inputs, evaluate its subjects, and append the
// decisions. Each decision rests on the state ahead, and is appended without waiting for earlier
// decisions.

extension ManagerLoop {
    /// After this number of decisions from one evaluation, other clusters get their turn.
    private static let decisionsPerTurnMax = 128

    /// Does everything that can be done for one cluster now.
    mutating func workOn(_ index: Int) {
        guard reader.clusters.span[index].stopped == nil else { return }
        if pipelines[index].window.notBefore > now { return }
        if pipelines[index].window.isResetting {
            let position = reader.positions[reader.clusters.span[index].partition] ?? .zero
            guard pipelines[index].window.finishReset(ifReadTo: position) else { return }
            pipelines[index].schedule.requestFullEvaluation()
        }
        considerQueue(index)
        evaluateIfNeeded(index)
    }

    private func hasRoomForDecision(_ index: Int) -> Bool {
        pipelines[index].window.hasRoom(limit: settings.windowMax)
    }

    // MARK: Inputs

    private mutating func considerQueue(_ index: Int) {
        var taken = 0
        while taken < pipelines[index].ledger.queue.count, hasRoomForDecision(index) {
            let item = pipelines[index].ledger.queue[taken]
            if waitsForHeartbeatHistory(item.input, index) { break }
            taken += 1
            consider(item, index)
        }
        if taken > 0 {
            pipelines[index].ledger.dequeue(taken)
            counts.queued -= taken
        }
    }

    /// Whether an input must wait until the heartbeats have been read that existed when this
    /// manager took over. The age of a request is measured against the newest heartbeat. Otherwise
    /// a request that expired while no manager was running would be accepted.
    private func waitsForHeartbeatHistory(_ input: Input, _ index: Int) -> Bool {
        guard case .request = input.content else { return false }
        return heartbeats.isBehind
            && owned[reader.clusters.span[index].partition] != nil
    }

    /// Considers one input and appends its decision. The input is remembered until an accepted
    /// record or a checkpoint covers it, even if it led to no decision.
    private mutating func consider(_ item: InputLedger.Entry, _ index: Int) {
        let covered = reader.clusters.span[index].state.next[item.position.partition]
        if let covered, item.position.offset < covered { return }
        counts.considered += 1
        addToEvidence(item, index)
        var entry = item
        entry.precedingDecision = pipelines[index].window.inFlight.last?.token
        entry.decision = nil
        let at = max(clock.moment(of: item.appended, now: now), ahead(index).at)
        let answer = answer(to: item.input, at: at, index)
        pipelines[index].ledger.markConsidered(item.position)
        if !answer.events.isEmpty {
            let cause = Decision.Cause.input(
                item.position, appended: item.appended, event: item.event)
            entry.decision = append(
                answer.events, answer.read, to: item.input, cause, at: at, index)
            if case .fact = item.input.content, ahead(index).hasMemberList {
                pipelines[index].schedule.requestEvaluationOfList()
            } else {
                pipelines[index].schedule.requestFullEvaluation()
            }
        }
        pipelines[index].ledger.keepUntilCovered(entry)
    }

    private func answer(
        to input: Input, at: Timestamp, _ index: Int
    ) -> (events: [Event], read: Evidence?) {
        if !settings.allowsShortRemovalDelay,
            let refusal = input.shortDelayRefusal(ahead(index).requests)
        {
            return (refusal, nil)
        }
        var evidence = pipelines.span[index].collector.evidence
        // Without heartbeats, only the manager's clock shows that a request has expired.
        if case .request = input.content, !ahead(index).expectsHeartbeats,
            case .record(let position, _) = input.source
        {
            evidence.newest = Evidence.Heard(position: position, appended: clock.time(now) ?? at)
        }
        return ahead(index).decideRecordingReads(on: input, evidence: evidence, at: at)
    }

    /// Only the owner of a cluster keeps its evidence. Another manager may read an input that is in
    /// a wrong partition.
    private mutating func addToEvidence(_ item: InputLedger.Entry, _ index: Int) {
        guard case .fact(let fact) = item.input.content,
            owned[reader.clusters.span[index].partition] != nil
        else { return }
        let heard = Evidence.Heard(
            position: item.position, appended: clock.moment(of: item.appended, now: now))
        if pipelines[index].collector.add(fact, heard, ahead(index)) {
            pipelines[index].schedule.requestFullEvaluation()
        }
    }

    // MARK: Evaluations

    private mutating func evaluateIfNeeded(_ index: Int) {
        if pipelines[index].collector.hasDeferredAnnouncements {
            pipelines[index].collector.addDeferredAnnouncements(
                ahead(index), lease: lease(index), isHistoryRead: isHistoryRead(index))
        }
        guard isCaughtUp(index), !isStopping, pipelines[index].ledger.queue.isEmpty,
            let time = clock.time(now)
        else {
            // Everything is evaluated anyway when the manager has caught up.
            if !isCaughtUp(index) || isStopping { pipelines[index].schedule.cancelRequest() }
            return
        }
        if let deadline = pipelines[index].schedule.deadline, deadline <= time {
            pipelines[index].schedule.requestFullEvaluation()
        }
        guard pipelines[index].schedule.isRequested else { return }
        // The evaluation continues when decisions in flight were read back.
        if !hasRoomForDecision(index) || lacksEvidenceOfOtherManager(index) { return }
        // After a takeover, the clock may be behind the last decision.
        let lease = lease(index)
        let earliest = ahead(index).at - lease
        if time < earliest { return postponeEvaluation(until: earliest, index) }
        let newest = pipelines.span[index].collector.evidence.newest?.position
        if let remaining = pipelines[index].schedule.updateGracePeriod(
            newestEvidence: newest, now: now), ahead(index).expectsHeartbeats
        {
            return postponeEvaluation(until: time + remaining, index)
        }
        setDeadline(evaluate(index, time), index)
    }

    private mutating func postponeEvaluation(until deadline: Timestamp, _ index: Int) {
        pipelines[index].schedule.postpone()
        setDeadline(deadline, index)
    }

    /// Whether the newest decision of another manager is based on evidence that this manager has
    /// not read yet.
    private mutating func lacksEvidenceOfOtherManager(_ index: Int) -> Bool {
        guard let unread = pipelines[index].schedule.unreadEvidence else { return false }
        let next =
            heartbeats.cursors[unread.partition]?.position
            ?? owned[reader.journalPartition(of: unread.partition)]?.positions[unread.partition]
        if let next, next <= unread.offset { return true }
        pipelines[index].schedule.unreadEvidence = nil
        return false
    }

    private mutating func setDeadline(_ deadline: Timestamp?, _ index: Int) {
        pipelines[index].schedule.deadline = deadline
        if let deadline { earliestDeadline = min(earliestDeadline ?? deadline, deadline) }
    }

    /// Evaluates the requested subjects, and then the subjects that the resulting decisions affect.
    ///
    /// - Returns: the next deadline of the cluster; nil if there is none. Subjects that were not
    ///   evaluated keep their deadline.
    private mutating func evaluate(_ index: Int, _ time: Timestamp) -> Timestamp? {
        var current: WakeUpEvaluator?
        var due = pipelines[index].schedule.deadline
        var subjects = pipelines[index].schedule.takeSubjects(of: ahead(index))
        if let subject = blindnessDetector.subject(for: ahead(index), now: now) {
            subjects.insert(subject, at: 0)
        }
        if let version = pipelines[index].announcedVersion.take() {
            subjects.insert(.announcements(version), at: 0)
        }
        var decisionCount = 0
        var worklist = SubjectWorklist(subjects)
        while !worklist.subjects.isEmpty {
            // Only the list of all subjects contains `liveness`, and that list yields every
            // deadline.
            if worklist.subjects.contains(.liveness) { due = nil }
            while !worklist.isAtEndOfPass {
                if current == nil { current = evaluation(index, time) }
                let answer = current?.firstDecision(among: worklist.candidates)
                if let soonest = current?.nextWakeUp { due = min(due ?? soonest, soonest) }
                guard let answer else { break }
                if waitsForInputBarrier(before: answer.events, index) { return due }
                let subject = worklist.takeDecidingSubject(at: answer.place)
                let at = max(time, ahead(index).at)

                // Drop the evaluation's reference to the state, so that the decision changes the
                // state in place.
                current = nil
                let input = Input(
                    cluster: reader.clusters.span[index].state.id, source: .manager,
                    content: .wake(subject))
                let token = append(
                    answer.events, answer.read, to: input, .timer(subject), at: at, index)
                if token == nil { continue }
                worklist.noteAppended(answer.events)
                decisionCount += 1
                if decisionCount == Self.decisionsPerTurnMax || !hasRoomForDecision(index) {
                    pipelines[index].schedule.requestFullEvaluation()
                    return due
                }
            }
            if worklist.events.isEmpty { break }
            let followUps = pipelines[index].schedule.followUpSubjects(
                after: worklist.events, in: ahead(index))
            worklist.beginNextPass(over: followUps)
        }
        return due
    }

    private func evaluation(_ index: Int, _ time: Timestamp) -> WakeUpEvaluator {
        WakeUpEvaluator(ahead(index), evidence: pipelines.span[index].collector.evidence, at: time)
    }

    /// Whether the events must wait for the `InputBarrier`. A `cancel` or a hold that is in the log
    /// must take effect before Muster removes a node on its own initiative.
    private mutating func waitsForInputBarrier(before events: [Event], _ index: Int) -> Bool {
        let partition = reader.clusters.span[index].partition
        guard settings.driverReportsPartitionEnds, events.contains(where: \.startsRemoval),
            owned[partition]?.inputBarrier.wasJustReached(now: now) == false
        else { return false }
        if owned[partition]?.inputBarrier.ask() == true {
            effects.append(.askInputEnds(partition: partition))
        }
        return true
    }

    // MARK: Appending

    /// Applies a decision to the state ahead and sends it to the journal.
    ///
    /// - Returns: the token of the append; nil if nothing could be written.
    private mutating func append(
        _ events: [Event], _ read: Evidence?, to input: Input, _ cause: Decision.Cause,
        at: Timestamp, _ index: Int
    ) -> UInt64? {
        let origin = input.origin(of: events, in: ahead(index))
        let considered = pipelines[index].ledger.consideredOffsets(beyond: ahead(index).next)
        let decision = Decision(
            at: at, cause: cause, considered: considered, evidence: read,
            principal: origin.principal, correlation: origin.correlation,
            manager: settings.identity, events: events)
        do {
            return try send(decision, index)
        } catch {
            return skipOversizedDecision(decision, error, index)
        }
    }

    /// Quarantines the cause of a decision that is too large for the log.
    ///
    /// - Returns: the token of the record that was written instead; nil if there is none.
    private mutating func skipOversizedDecision(
        _ decision: Decision, _ error: OversizedDecision, _ index: Int
    ) -> UInt64? {
        let cluster = reader.clusters.span[index].state.id
        guard case .timer(let subject) = decision.cause else {
            effects.log(.error, "a decision was not written: \(error)", cluster)
            guard case .input(let position, _, let event) = decision.cause else { return nil }
            quarantine(error.quarantineReason, position, value: event)
            // The substitute is small enough for any log.
            return try? send(error.substitute(for: decision, inputs), index)
        }
        // A subject is evaluated repeatedly, but the problem is reported once.
        guard pipelines[index].subjectsReportedAsOversized.insert(subject).inserted else {
            return nil
        }
        let sentence = error.sentence(about: subject, of: cluster)
        effects.log(.error, sentence, cluster)
        let partition = reader.clusters.span[index].partition
        let place = Position(
            TopicPartition(.journal, partition), reader.positions[partition] ?? .zero)
        quarantine(JSONReadError(sentence: sentence), place)
        return nil
    }

    /// Encodes the decision and appends its record.
    ///
    /// The state ahead gets the decision itself, without decoding the record: encoder and decoder
    /// follow from one definition. Simulations compare this state with the state of other readers.
    private mutating func send(_ decision: Decision, _ index: Int) throws(OversizedDecision)
        -> UInt64
    {
        let cluster = reader.clusters.span[index].state.id
        let head = ahead(index).head
        var record = JournalRecord(JournalEnvelope(extending: head, of: cluster), decision)
        let bytes = record.encode()
        let limit = settings.recordBytesMax
        if bytes.count > limit { throw OversizedDecision(bytes: bytes.count, limit: limit) }
        let hash = SHA256.hash(of: bytes)
        reader.expect(decision, record: bytes, hash: hash, of: index)
        pipelines[index].collector.dropOutdatedEvidence(after: decision, in: ahead(index))
        let token = effects.nextToken()
        pipelines[index].window.add(token: token, hash: hash, extending: head.hash)
        pipelinesByDecisionToken[token] = index
        counts.decided += 1
        snapshots.noteDecision(of: index, bytes: bytes.count)
        let outgoing = record.outgoing(value: bytes, hash: hash)
        effects.append(
            .append(token: token, NewRecord(outgoing, reader.clusters.span[index].partition)))
        return token
    }
}

extension Event {
    fileprivate var startsRemoval: Bool {
        switch self {
        case .change(.started(let change, _)): change.kind.removesMember
        case .list(.memberRemoved): true
        default: false
        }
    }
}
