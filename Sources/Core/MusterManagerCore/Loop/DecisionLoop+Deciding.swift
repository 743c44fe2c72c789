internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterValues

// The turn of one cluster: consider its queued inputs, evaluate its subjects, and append the
// decisions. Each decision rests on the state ahead, and is appended without waiting for earlier
// decisions.
//
// A call of a function that is not `mutating` copies the whole loop, so those for each input are `mutating`.

extension DecisionLoop {
    /// After this number of records from one evaluation, other clusters get their turn.
    private static var recordsPerTurnMax: Int { 128 }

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
        sendOpenRecord(index)
    }

    private mutating func hasRoomForDecision(_ index: Int) -> Bool {
        pipelines[index].window.hasRoom(limit: settings.windowMax)
    }

    // MARK: Inputs

    private mutating func considerQueue(_ index: Int) {
        if pipelines[index].ledger.queue.isEmpty { return }
        let present = turn(at: pipelines[index].ledger.queue[0].appended, index)
        var taken = 0
        while taken < pipelines[index].ledger.queue.count, hasRoomForDecision(index) {
            let item = pipelines[index].ledger.queue[taken]
            if waitsForHeartbeatHistory(item.input) { break }
            taken += 1
            consider(item, present, index)
        }
        if taken > 0 {
            pipelines[index].ledger.dequeue(taken)
            counts.queued -= taken
        }
    }

    /// Whether an input must wait until the heartbeats have been read that existed when this
    /// manager took over. The age of a request is measured against the newest heartbeat. Otherwise
    /// a request that expired while no manager was running would be accepted.
    private mutating func waitsForHeartbeatHistory(_ input: Machine.Input) -> Bool {
        Machine.isRequest(input) && heartbeats.isBehind
    }

    /// Considers one input and appends its decision. The input is remembered until an accepted
    /// record or a checkpoint covers it, even if it led to no decision.
    private mutating func consider(
        _ item: InputLedger<Machine.Input>.Entry, _ present: Turn, _ index: Int
    ) {
        let covered = reader.clusters.span[index].fold.next[item.position.partition]
        if let covered, item.position.offset < covered { return }
        counts.considered += 1
        let decided = reader.clusters.span[index].newest.at
        let moment = clock.moment(of: item.appended, after: decided, now: now)
        let heard = Heard(position: item.position, appended: moment)
        let urge = pipelines[index].machine.note(item.input, heard, in: ahead(index))
        pipelines[index].schedule.request(urge)
        var entry = item
        let inFlight = pipelines[index].window.newestToken
        entry.precedingDecision = openRecord?.token ?? inFlight
        pipelines[index].ledger.markConsidered(item.position)
        var turn = present
        turn.at = max(moment, decided)
        entry.decision = decide(item, turn, index)
        pipelines[index].ledger.keepUntilCovered(entry)
    }

    /// - Returns: the token of the append; nil if the input gives no decision.
    private mutating func decide(
        _ item: InputLedger<Machine.Input>.Entry, _ turn: Turn, _ index: Int
    ) -> UInt64? {
        if let objection = inputs.objection(to: item.input, in: ahead(index)) {
            if let original = item.original {
                quarantine(objection, original)
            } else {
                quarantine(objection, item.position, value: item.event)
            }
            return nil
        }
        let heard = Heard(position: item.position, appended: item.appended)
        guard
            let (decision, urge) = pipelines[index].machine.decision(
                on: item.input, heard, event: item.event, in: ahead(index), turn)
        else { return nil }
        pipelines[index].schedule.request(urge)
        do {
            return try append(decision, index)
        } catch {
            effects.log(.error, "a decision was not written: \(error)", ahead(index).id)
            quarantine(error.quarantineReason, item.position, value: item.event)
            // The substitute is small enough for any log.
            return try? append(
                Machine.substitute(for: decision, on: item.input, because: "\(error)"), index)
        }
    }

    private mutating func turn(at moment: Timestamp, _ index: Int) -> Turn {
        let at = max(moment, ahead(index).at)
        return Turn(
            at: at, clock: clock.time(now) ?? at, proof: proof, manager: settings.identity,
            allowsShortRemovalDelay: settings.allowsShortRemovalDelay)
    }

    // MARK: Evaluations

    private mutating func evaluateIfNeeded(_ index: Int) {
        pipelines[index].machine.completeEvidence(
            in: ahead(index), isHistoryRead: isHistoryRead(index))
        guard isCaughtUp(index), !isStopping, pipelines[index].ledger.queue.isEmpty,
            let time = clock.time(now)
        else {
            // The cluster gets a turn when the manager has caught up.
            if !isCaughtUp(index) || isStopping { pipelines[index].schedule.postpone() }
            return
        }
        if let deadline = pipelines[index].schedule.deadline, deadline <= time {
            pipelines[index].schedule.request(.timed)
        }
        guard pipelines[index].schedule.isRequested else { return }
        // The evaluation continues when decisions in flight were read back.
        if !hasRoomForDecision(index) || lacksEvidenceOfOtherManager(index) { return }
        // After a takeover, the clock may be behind the last decision.
        let lease = lease(index)
        let earliest = ahead(index).at - lease
        if time < earliest { return postponeEvaluation(until: earliest, index) }
        let newest = pipelines.span[index].machine.newestHeard(in: ahead(index))
        if let remaining = pipelines[index].schedule.updateGracePeriod(
            newestEvidence: newest, now: now), ahead(index).expectsHeartbeats
        {
            return postponeEvaluation(until: time + remaining, index)
        }
        evaluate(index, time)
        setDeadline(pipelines[index].machine.deadline(in: ahead(index)), index)
    }

    private mutating func postponeEvaluation(until deadline: Timestamp, _ index: Int) {
        pipelines[index].schedule.postpone()
        setDeadline(deadline, index)
    }

    /// Whether the newest decision of another manager is based on evidence that this manager has
    /// not read yet.
    private mutating func lacksEvidenceOfOtherManager(_ index: Int) -> Bool {
        guard let unread = pipelines[index].schedule.unreadEvidence else { return false }
        if let next = position(in: unread.partition), next <= unread.offset { return true }
        pipelines[index].schedule.unreadEvidence = nil
        return false
    }

    private mutating func setDeadline(_ deadline: Timestamp?, _ index: Int) {
        pipelines[index].schedule.deadline = deadline
        if let deadline { earliestDeadline = min(earliestDeadline ?? deadline, deadline) }
    }

    /// Appends what the state machine finds to decide, as far as there is room.
    private mutating func evaluate(_ index: Int, _ time: Timestamp) {
        let urge = pipelines[index].schedule.takeRequest()
        pipelines[index].machine.beginEvaluation(
            of: ahead(index), urge, blindnessDetector.change(for: ahead(index), now: now), at: time,
            deadline: pipelines[index].schedule.deadline)
        let recordsMax = pipelines[index].window.inFlight.count + Self.recordsPerTurnMax
        while let decision = pipelines[index].machine.nextDecision(
            in: ahead(index), turn(at: time, index))
        {
            if decision.needsAllInputs, waitsForInputBarrier(decision, index) { return }
            do {
                _ = try append(decision, index)
            } catch {
                reportOversized(decision.subjectWords ?? "", error, index)
                continue
            }
            pipelines[index].machine.noteAppended(decision)
            if pipelines[index].window.inFlight.count >= recordsMax || !hasRoomForDecision(index) {
                return pipelines[index].schedule.request(.timed)
            }
        }
    }

    /// Whether a decision must wait for the `InputBarrier`. For example, a `cancel` or a hold that is in the log
    /// must take effect before Muster removes a node on its own initiative.
    private mutating func waitsForInputBarrier(_ decision: Decision, _ index: Int) -> Bool {
        let partition = reader.clusters.span[index].partition
        let deadline = ahead(index).inputDeadline(of: decision).flatMap {
            $0 <= decision.at ? $0 : nil
        }
        guard settings.driverReportsPartitionEnds,
            owned[partition]?.inputBarrier.wasJustReached(now: now, after: deadline) == false
        else { return false }
        if owned[partition]?.inputBarrier.ask(at: decision.at) == true {
            effects.append(.askInputEnds(partition: partition))
        }
        return true
    }

    /// A subject is evaluated repeatedly, but the problem is reported once.
    private mutating func reportOversized(
        _ subject: String, _ error: OversizedDecision, _ index: Int
    ) {
        guard pipelines[index].subjectsReportedAsOversized.insert(subject).inserted else { return }
        let (cluster, partition) = (ahead(index).id, reader.clusters.span[index].partition)
        let sentence = error.sentence(about: subject, of: cluster)
        effects.log(.error, sentence, cluster)
        let place = Position(
            TopicPartition(.journal, partition), reader.positions[partition] ?? .zero)
        quarantine(JSONReadError(sentence: sentence), place)
    }
}
