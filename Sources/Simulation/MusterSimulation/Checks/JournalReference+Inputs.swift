internal import MusterCore
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterTesting
internal import MusterWire

// Checks the handling of inputs: none is skipped, none takes effect late, no checkpoint passes one
// that matters, and no snapshot changes the accepted chain. The names are those of docs/internals/spec.

extension JournalReference {
    // MARK: NoInputSkipped

    /// Checks that every input has a decision, led to none on a state that was current then, or is
    /// in quarantine.
    ///
    /// - Parameter isQuiet: whether no manager has anything left to decide.
    func skipped(isQuiet: Bool) -> Breach? {
        for place in book.places {
            var from = 0
            for (offset, entry) in book[place].enumerated() {
                let position = Position(place, Offset(UInt64(offset)))
                if let breach = skipped(entry, position, &from),
                    isQuiet || breach.promise != .everyInputIsDecided
                {
                    return breach
                }
            }
        }
        return nil
    }

    private func skipped(
        _ entry: InputBook.Entry, _ position: Position, _ from: inout Int
    ) -> Breach? {
        guard entry.isReadable else {
            return quarantined.contains(position)
                ? nil : Breach(.unreadableIsKept, "\(position) is not in quarantine")
        }
        guard let input = entry.input else { return nil }
        if let cause = decided[position] {
            if cause < from {
                return Breach(.inputsInOrder, "\(position) is decided before an earlier input")
            }
            // At a takeover, the earlier manager's decision may arrive after the new one has passed the
            // input without a decision. The new one may have passed later inputs on that earlier state too.
            if !passedWithoutDecision.contains(position) { from = cause }
            return nil
        }
        if input.content.restsOnEvidence { return nil }
        let covered = passed.firstIndex { position.offset < $0[position.partition] ?? .zero }
        let last = covered.map { $0 - 1 } ?? states.count - 1
        let first = max(from, min(entry.head, last))
        let promise = covered == nil ? Promise.everyInputIsDecided : .noInputSkipped
        let place = (first..<max(first, last + 1)).first {
            saysNothing(input, on: states[$0])
        }
        guard let place else { return Breach(promise, "\(position): \(input.content)") }
        from = place
        return nil
    }

    /// Whether the input leads to no decision on that state. For a node on another disk, this
    /// depends on the evidence: a node that is in conflict already needs no new decision while the
    /// earlier one is heard.
    private func saysNothing(_ input: Input, on state: ClusterState) -> Bool {
        guard case .record(let position, let appended) = input.source else { return false }
        var state = state
        state.next = SortedMap()
        let moment = max(state.at, appended)
        let events = state.decide(input, evidence: Evidence(), at: moment)
        if events.isEmpty || events.mayBeDeferred { return true }
        guard case .fact(.nodeUp(let up)) = input.content,
            let known = state.nodes[up.identity.node], known.conflict != nil
        else { return false }
        var heard = Evidence()
        heard.nodes[up.identity.node] = NodeEvidence(
            identity: known.identity, boot: known.boot,
            heard: Evidence.Heard(position: position, appended: moment), copies: [])
        return state.decide(input, evidence: heard, at: moment).isEmpty
    }

    // MARK: NoStaleInput

    /// Notes how far a manager had read when it made a decision.
    mutating func noteWhatIsKnown(_ read: SortedMap<TopicPartition, Offset>, _ value: [UInt8]) {
        knew[SHA256.hash(of: value)] = read
    }

    /// Checks the inputs that a decision calls considered: they must not take effect later.
    mutating func judgeWhatWasKnown(_ decision: Decision, _ hash: Hash) {
        if case .input(let position, _, _) = decision.cause,
            position.offset < known[position.partition] ?? .zero
        {
            fail(.noStaleInput, "\(position) was considered before, and acts now")
        }
        guard case .timer = decision.cause, let read = knew[hash] else { return }
        var said = state.next
        for position in decision.considered { said[position.partition] = position.offset }
        for (place, end) in read {
            let all = book[place].prefix(Int(end.value))
            guard let last = all.lastIndex(where: { $0.input != nil }) else { continue }
            let next = Offset(UInt64(last)).next
            known.update(place, default: next) { $0 = max($0, next) }
            if said[place] ?? .zero < next {
                fail(.noStaleInput, "it does not say that \(place) was considered to \(next)")
            }
        }
    }

    // MARK: CheckpointsAreTrue, SnapshotsAgree

    mutating func noteSnapshot(_ record: LogRecord, in log: SimulatedLog) {
        guard let key = record.key, let value = record.value else { return }
        let json = JSONReader()
        do {
            if key.starts(with: "p/".utf8) {
                judge(try Checkpoint(value, reader: json))
            } else {
                try judge(Snapshot(value, reader: json), in: log)
            }
        } catch {
            fail(.snapshotsAgree, "what lies in the topic cannot be used: \(error)")
        }
    }

    /// Checks that everything before a checkpoint was decided, or led to no decision on a state
    /// that was current then.
    private mutating func judge(_ checkpoint: Checkpoint) {
        for (place, end) in checkpoint.positions where InputBook.topics.contains(place.topic) {
            let from = settled[place] ?? .zero
            guard from < end else { continue }
            for offset in from.value..<end.value {
                let position = Position(place, Offset(offset))
                guard let entry = book[position] else { continue }
                if !entry.isReadable, !quarantined.contains(position) {
                    return fail(.checkpointsAreTrue, "it passes \(position), which is not kept")
                }
                guard let input = entry.input, !input.content.restsOnEvidence,
                    position.offset >= state.next[place] ?? .zero
                else { continue }
                let isSilent = (entry.head..<states.count).contains {
                    saysNothing(input, on: states[$0])
                }
                if !isSilent { return fail(.checkpointsAreTrue, "it passes \(position)") }
                passedWithoutDecision.insert(position)
            }
            settled[place] = end
        }
    }

    /// Checks that a reader that starts with the snapshot gets the same chain, even if it must
    /// start earlier because of another cluster.
    private mutating func judge(_ snapshot: Snapshot, in log: SimulatedLog) throws {
        let end = snapshot.journalOffset
        guard snapshot.state.id == cluster, let headOffset = snapshot.headOffset else { return }
        let place = TopicPartition(.journal, home)
        let all = log.records[place] ?? []
        var reader = JournalReader()
        try reader.take(header: all[0].value ?? [], of: home)
        reader.take(AnyCluster(snapshot.state), headOffset: headOffset, from: end)
        for offset in voidOffsets where offset < end {
            _ = try reader.read(all[Int(offset.value)].value, at: offset, of: home)
        }
        let count = offsets.prefix { $0 < end }.count
        if reader.state(of: cluster) != states[count] {
            fail(.snapshotsAgree, "a reader that begins with it at \(end) holds another chain")
        }
    }

    // MARK: RemovalsHaveReasons

    /// Checks that the log contains the reasons of each removal.
    mutating func judgeRemovals(_ decision: Decision, in log: SimulatedLog) {
        let isRemoval = decision.events.contains {
            switch $0 {
            case .command(.issued(let command, _)): command.action == .removeMember
            case .node(.removed): true
            default: false
            }
        }
        guard isRemoval else { return }
        let reasons = RemovalReasons(journal: self, log: log, decision: decision)
        for breach in reasons.broken + reasons.blind { fail(breach.promise, breach.text) }
    }

    // MARK: GapsRestartDeadlines

    /// Checks that nodes that are silent at the end of a gap have their whole delay again.
    mutating func judgeGap(_ decision: Decision, _ next: ClusterState) {
        for event in decision.events {
            guard case .cluster(.timeGap(_, let end, _)) = event, let policy = next.policy else {
                continue
            }
            for (node, known) in next.nodes {
                guard let removal = known.removal, removal.since < end else { continue }
                if removal.due < decision.at + policy.removalDelay {
                    fail(.gapsRestartDeadlines, "the deadline of \(node) goes on after a gap")
                }
            }
        }
    }
}
