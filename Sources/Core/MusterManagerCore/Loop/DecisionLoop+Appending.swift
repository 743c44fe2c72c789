import MusterChain
import MusterFormat
import MusterLog
import MusterValues

// Puts decisions into journal records.
//
// The state ahead gets each decision itself, without decoding the record: encoder and decoder follow from
// one definition. Simulations compare this state with the state of other readers.

extension DecisionLoop {
    /// What a record needs besides its entries, with the longest name of a cluster.
    private static var frameBytesMax: Int { 1024 }

    /// Applies a decision to the state ahead, and sends it to the journal, at the latest with `sendOpenRecord`.
    ///
    /// - Returns: the token of the append.
    mutating func append(_ draft: Decision, _ index: Int) throws(OversizedDecision) -> UInt64? {
        var decision = draft
        let covered = reader.clusters.span[index].newest.next
        decision.cover(upTo: pipelines[index].ledger.consideredOffsets(beyond: covered))
        let envelope = nextEnvelope(index)
        let limit = settings.recordBytesMax
        switch decision.encoded(at: envelope) {
        case .entry(let entry):
            let room = limit - Self.frameBytesMax
            if entry.count > room {
                throw OversizedDecision(bytes: entry.count + Self.frameBytesMax, limit: limit)
            }
            if openRecord?.hasRoom(for: entry, limit: room) == false { sendOpenRecord(index) }
            if openRecord == nil {
                openRecord = OpenRecord(token: effects.nextToken(), nextEnvelope(index))
            }
            openRecord?.add(decision, entry: entry, number: envelope.sequence)
            apply(decision, hash: .zero, index)
            return openRecord?.token
        case .record where openRecord != nil:
            // Its bytes name the hash of the open record, which is known only now.
            sendOpenRecord(index)
            return try append(draft, index)
        case .record(let bytes):
            if bytes.count > limit { throw OversizedDecision(bytes: bytes.count, limit: limit) }
            let (hash, token) = (SHA256.hash(of: bytes), effects.nextToken())
            apply(decision, hash: hash, index)
            send([decision], bytes, envelope, hash, token: token, index)
            return token
        }
    }

    mutating func sendOpenRecord(_ index: Int) {
        guard let record = openRecord.take() else { return }
        let bytes = Decision.record(record.envelope, by: settings.identity, entries: record.entries)
        let hash = SHA256.hash(of: bytes)
        reader.changeAhead(of: index) { $0.seal(from: record.envelope.sequence, hash: hash) }
        send(record.decisions, bytes, record.envelope, hash, token: record.token, index)
    }

    private mutating func nextEnvelope(_ index: Int) -> JournalEnvelope {
        let state = reader.clusters.span[index].newest
        return JournalEnvelope(extending: state.head, of: state.id)
    }

    private mutating func apply(_ decision: Decision, hash: Hash, _ index: Int) {
        reader.changeAhead(of: index) { $0.evolve(decision, hash: hash) }
        pipelines[index].machine.dropOutdatedEvidence(after: decision, in: ahead(index))
        counts.decided += 1
    }

    private mutating func send(
        _ decisions: [Decision], _ bytes: [UInt8], _ envelope: JournalEnvelope, _ hash: Hash,
        token: UInt64, _ index: Int
    ) {
        reader.expect(decisions, record: bytes, hash: hash, of: index)
        pipelines[index].window.add(
            token: token, hash: hash, extending: envelope.previous, count: decisions.count)
        pipelinesByDecisionToken[token] = index
        snapshots.noteDecision(of: index, bytes: bytes.count)
        let correlation = decisions.count == 1 ? decisions[0].correlation : ""
        let outgoing = envelope.outgoing(value: bytes, hash: hash, correlation: correlation)
        effects.append(
            .append(token: token, NewRecord(outgoing, reader.clusters.span[index].partition)))
    }
}
