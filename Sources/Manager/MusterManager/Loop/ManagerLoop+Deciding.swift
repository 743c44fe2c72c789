internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

// Decisions are made on the state that includes the decisions in flight, and are appended without
// waiting for earlier ones.

extension ManagerLoop {
    /// How many subjects of one cluster are evaluated before other clusters get their turn.
    private static let wakeUpsMax = 128

    /// Does everything that can be done for one cluster now.
    mutating func workOn(_ index: Int) {
        guard reader.clusters.span[index].stopped == nil else { return }
        if pipelines[index].notBefore > now { return }
        if pipelines[index].isResetting && !finishReset(index) { return }
        considerQueue(index)
        lookAround(index)
    }

    /// Whether only new input or the clock can give this cluster something to do.
    func isIdle(_ index: Int) -> Bool {
        if reader.clusters.span[index].stopped != nil { return true }
        guard pipelines[index].queue.isEmpty, !pipelines[index].isResetting,
            case .nothing = pipelines[index].look
        else { return false }
        return true
    }

    private func hasRoom(_ index: Int) -> Bool {
        !pipelines[index].isYielding && pipelines[index].inFlight.count < settings.windowMax
    }

    // MARK: Inputs

    private mutating func considerQueue(_ index: Int) {
        var taken = 0
        while taken < pipelines[index].queue.count, hasRoom(index) {
            let item = pipelines[index].queue[taken]
            if awaitsHeartbeats(item.input, index) { break }
            taken += 1
            consider(item, index)
        }
        if taken > 0 {
            pipelines[index].queue.removeFirst(taken)
            counts.queued -= taken
        }
    }

    /// Whether an input must wait until the heartbeats have been read that existed when this
    /// manager took over. The age of a request is measured against the newest heartbeat. Otherwise
    /// a request that expired while no manager was running would be accepted.
    private func awaitsHeartbeats(_ input: Input, _ index: Int) -> Bool {
        guard case .request = input.content else { return false }
        return heartbeats.isBehind && owned[reader.clusters.span[index].partition] != nil
    }

    /// Considers one input and appends its decision. The input is remembered until an accepted
    /// record or a checkpoint covers it, even if it led to no decision.
    private mutating func consider(_ item: ClusterPipeline.Waiting, _ index: Int) {
        let passed = reader.clusters.span[index].state.next[item.position.partition]
        if let passed, item.position.offset < passed { return }
        counts.considered += 1
        listen(to: item, index)
        var entry = item
        entry.basis = pipelines[index].inFlight.last?.token
        entry.own = nil
        let at = max(clock.moment(of: item.appended, now: now), ahead(index).at)
        let answer = answer(to: item.input, at: at, index)
        let next = item.position.offset.next
        pipelines[index].considered.update(item.position.partition, default: next) {
            $0 = max($0, next)
        }
        if !answer.events.isEmpty {
            let cause = Decision.Cause.input(
                item.position, appended: item.appended, event: item.event)
            entry.own = append(answer.events, answer.read, to: item.input, cause, at: at, index)
            pipelines[index].look = .everything
        }
        pipelines[index].waiting.append(entry)
    }

    private func answer(
        to input: Input, at: Timestamp, _ index: Int
    ) -> (events: [Event], read: Evidence?) {
        if !settings.allowsShortRemovalDelay,
            let refusal = input.shortDelayRefusal(ahead(index).requests)
        {
            return (refusal, nil)
        }
        let evidence = pipelines.span[index].evidence
        return ahead(index).answer(to: input, evidence: evidence, at: at)
    }

    /// Facts that are also signs of life, and reports, count as evidence too. Only the manager
    /// that works on the cluster keeps it.
    private mutating func listen(to item: ClusterPipeline.Waiting, _ index: Int) {
        guard case .fact(let fact) = item.input.content,
            owned[reader.clusters.span[index].partition] != nil
        else { return }
        let heard = Evidence.Heard(
            position: item.position, appended: clock.moment(of: item.appended, now: now))
        switch fact {
        case .nodeUp(let up):
            // Added after the decision, which must see the evidence from before.
            pipelines[index].later.append((up, heard))
        case .groupObserved(let report):
            // Reports about space come regularly, and matter only if they lead to a decision.
            if report.groups.isEmpty { return }
            ahead(index).hear(
                report, heard, said: nil, isFact: true, into: &pipelines[index].evidence)
        case .groupDeleted(let member, let group, let incarnation):
            ahead(index).hearDeletion(
                of: group, incarnation, by: member, heard, into: &pipelines[index].evidence)
        default:
            break
        }
        pipelines[index].look = .everything
    }

    // MARK: Wake-ups

    private mutating func lookAround(_ index: Int) {
        for (up, heard) in pipelines[index].later {
            let lease = lease(index)
            let isCurrent = ahead(index).nodes.isCurrent(up.identity)
            pipelines[index].evidence.hear(up, heard, lease: lease, isCurrent: isCurrent)
            noteInPast(heard, index)
        }
        pipelines[index].later = []
        guard isLive(index), !isStopping, pipelines[index].queue.isEmpty,
            let time = clock.time(now)
        else {
            // When the cluster becomes live, everything is evaluated.
            if !isLive(index) || isStopping { pipelines[index].look = .nothing }
            return
        }
        if let due = pipelines[index].due, due <= time { pipelines[index].look = .everything }
        if case .nothing = pipelines[index].look { return }
        // The evaluation continues when decisions in flight were read back.
        if !hasRoom(index) || isBehind(index) { return }
        // After a takeover, the clock may be behind the last decision.
        let lease = lease(index)
        let earliest = ahead(index).at - lease
        if time < earliest { return rest(until: earliest, index) }
        if let first = pipelines[index].firstLease {
            let isSilent = pipelines[index].evidence.newest?.position == first.heard
            if isSilent && now < first.end { return rest(until: time + (first.end - now), index) }
            pipelines[index].firstLease = nil
        }
        if pipelines[index].isPostponed { pipelines[index].look = .everything }
        pipelines[index].isPostponed = false
        wait(until: wake(index, time), index)
    }

    /// Evaluates the cluster later. Until then it is not on the agenda, because there may be
    /// thousands like it.
    private mutating func rest(until due: Timestamp, _ index: Int) {
        pipelines[index].look = .nothing
        pipelines[index].isPostponed = true
        wait(until: due, index)
    }

    /// Whether the newest decision of another manager is based on evidence that this manager has not
    /// read yet.
    private mutating func isBehind(_ index: Int) -> Bool {
        guard let unread = pipelines[index].unread else { return false }
        let next =
            heartbeats.all[unread.partition]?.position
            ?? owned[journalPartition(of: unread.partition)]?.positions[unread.partition]
        if let next, next <= unread.offset { return true }
        pipelines[index].unread = nil
        return false
    }

    /// Sets when the cluster must be evaluated again, even without new input; nil: not.
    private mutating func wait(until due: Timestamp?, _ index: Int) {
        pipelines[index].due = due
        if let due { dueFirst = min(dueFirst ?? due, due) }
    }

    /// Evaluates what must be evaluated, and then what its decisions affect.
    ///
    /// - Returns: the earliest time that a verdict waits for; nil if there is none. Subjects that were
    ///   not evaluated keep their earlier time.
    private mutating func wake(_ index: Int, _ time: Timestamp) -> Timestamp? {
        var current: Evaluation?
        var due = pipelines[index].due
        var subjects = takeSubjects(index)
        var answered = 0
        // So many subjects at the end of the list lead to no events in the present state.
        var known = 0
        while !subjects.isEmpty {
            // Only a list of all subjects contains this one.
            if subjects.contains(.liveness) { due = nil }
            var (events, next): ([Event], Int) = ([], 0)
            while next < subjects.count {
                if current == nil { current = evaluation(index, time) }
                let answer = current?.firstAnswer(to: subjects[next...].dropLast(known))
                if let soonest = current?.due { due = min(due ?? soonest, soonest) }
                guard let answer else { break }
                if awaitsInputs(before: answer.events, index) { return due }
                next = answer.place + 1
                let subject = subjects[answer.place]
                let at = max(time, ahead(index).at)

                // While an evaluation holds the state, a decision would copy the list of all groups.
                (current, known) = (nil, 0)
                let input = Input(
                    cluster: reader.clusters.span[index].state.id, source: .manager,
                    content: .wake(subject))
                let token = append(
                    answer.events, answer.read, to: input, .timer(subject), at: at, index)
                if token == nil { continue }
                events += answer.events
                answered += 1
                if answered == Self.wakeUpsMax || !hasRoom(index) {
                    pipelines[index].look = .everything
                    return due
                }
            }
            if events.isEmpty { break }
            let judged = subjects[next...]
            subjects = ahead(index).subjects(after: events)
            noteRest(index, subjects)
            known = zip(judged.reversed(), subjects.reversed()).prefix(while: ==).count
        }
        return due
    }

    private func evaluation(_ index: Int, _ time: Timestamp) -> Evaluation {
        Evaluation(ahead(index), evidence: pipelines.span[index].evidence, at: time)
    }

    /// What must be evaluated now.
    private mutating func takeSubjects(_ index: Int) -> [Subject] {
        var subjects: [Subject]
        switch pipelines[index].look {
        case .nothing: return []
        case .everything:
            subjects = ahead(index).subjects(heardOf: nil)
            noteRest(index, subjects)
        case .groups(let groups):
            let resting = pipelines[index].restingAt
            subjects =
                ahead(index).head.hash == resting
                ? [] : ahead(index).subjects(heardOf: groups)
        }
        pipelines[index].look = .nothing
        if let subject = selfCheckSubject(index) { subjects.insert(subject, at: 0) }
        return subjects
    }

    /// Notes whether no group needs an evaluation.
    private mutating func noteRest(_ index: Int, _ subjects: [Subject]) {
        let isResting = subjects == [.liveness] || subjects == [.liveness, .placement]
        pipelines[index].restingAt = isResting ? ahead(index).head.hash : nil
    }

    // MARK: Appending

    /// Applies a decision to the state ahead and sends it to the journal.
    ///
    /// - Returns: its token; nil if it could not be written.
    private mutating func append(
        _ events: [Event], _ read: Evidence?, to input: Input, _ cause: Decision.Cause,
        at: Timestamp, _ index: Int
    ) -> UInt64? {
        let origin = input.origin(of: events, in: ahead(index))
        let decision = Decision(
            at: at, cause: cause, considered: consideredBeyond(index), evidence: read,
            principal: origin.principal, correlation: origin.correlation,
            manager: settings.identity, events: events)
        do {
            return try send(decision, index)
        } catch {
            return leaveOut(decision, error, index)
        }
    }

    /// Up to where the inputs of this cluster were considered, for each input partition where the
    /// state does not include this yet.
    private func consideredBeyond(_ index: Int) -> [Position] {
        let next = ahead(index).next
        return pipelines[index].considered.compactMap { partition, offset in
            let passed = next[partition] ?? .zero
            return offset > passed ? Position(partition, offset) : nil
        }
    }

    /// Drops the evidence about groups that have ended, after a decision of any manager.
    mutating func applyBreaks(_ index: Int) {
        let state = ahead(index)
        pipelines[index].evidence.apply(state.breaks, engineSince: state.engineSince)
    }

    /// Writes the record and appends it.
    ///
    /// The decision is applied as it is, and not read from the record again: reader and writer
    /// follow from one definition. Simulations compare this state with that of other readers.
    mutating func send(_ decision: Decision, _ index: Int) throws(Unwritable) -> UInt64 {
        let cluster = reader.clusters.span[index].state.id
        let head = ahead(index).head
        var record = JournalRecord(JournalEnvelope(extending: head, of: cluster), decision)
        let bytes = record.encode()
        let limit = settings.recordBytesMax
        if bytes.count > limit { throw Unwritable(bytes: bytes.count, limit: limit) }
        let hash = SHA256.hash(of: bytes)
        reader.expect(decision, record: bytes, hash: hash, of: index)
        applyBreaks(index)
        let token = token()
        pipelines[index].inFlight.append(
            ClusterPipeline.InFlight(token: token, hash: hash, previous: head.hash, offset: nil))
        appends[token] = index
        counts.decided += 1
        let outgoing = record.outgoing(value: bytes, hash: hash)
        effects.append(
            .append(token: token, NewRecord(outgoing, reader.clusters.span[index].partition)))
        return token
    }
}
