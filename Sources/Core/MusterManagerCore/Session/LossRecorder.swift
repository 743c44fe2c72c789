internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterRuntime
internal import MusterValues
internal import Synchronization

/// Writes into the journal that it has lost its newest records, so that an auditor learns of it.
///
/// A record counts as lost if it has left a `RecordTrace`, and no record of the journal has its hash.
/// Its offset alone proves nothing, because a mirror of the log may have other offsets.
///
/// Nobody knows which clusters the lost records were about, so each cluster of the partition gets a
/// decision. That decision changes no state and has the time of the one before it. So the inputs
/// that are decided again keep their own times.
struct LossRecorder<State: ManagedState> {
    let log: any EventLog
    let identity: ManagerIdentity
    let logger: Logger

    /// A decision of another manager can take the place of the record.
    private static var attemptsMax: Int { 4 }

    /// Records each loss that the traces show, unless the journal has recorded it already.
    ///
    /// - Parameter now: the time of the log.
    func record(_ traces: [RecordTrace], now: Timestamp) async throws {
        let suspects = try await notAtTheirOffsets(traces)
        guard let latest = suspects.map(\.at).max() else { return }
        for _ in 0..<Self.attemptsMax {
            let clusters = try await clustersWithUnrecordedLoss(suspects)
            if clusters.isEmpty { return }
            for cluster in clusters { try await append(to: cluster, noticed: max(now, latest)) }
        }
    }

    /// This spares the reading of the whole journal after an ordinary restart of the session.
    private func notAtTheirOffsets(_ traces: [RecordTrace]) async throws -> [RecordTrace] {
        var suspects: [RecordTrace] = []
        for (partition, all) in Dictionary(grouping: traces, by: \.partition) {
            for trace in all {
                let position = Position(TopicPartition(.journal, partition), trace.mark.offset)
                let value = try await log.readOne(position)?.value
                if value.map({ SHA256.hash(of: $0) }) == trace.mark.hash { continue }
                suspects += all
                break
            }
        }
        return suspects
    }

    private func clustersWithUnrecordedLoss(_ suspects: [RecordTrace]) async throws
        -> [ChainReader<State>.Cluster]
    {
        let unseen = Mutex(Set(suspects.map(\.mark.hash)))
        var recordedUntil: [ClusterID: Timestamp] = [:]
        var loader = ChainLoader<State>()
        loader.decoding.isForPeople = false
        loader.usesSnapshots = false
        loader.onRead = { batch in
            let hashes = batch.indices.map { SHA256.hash(of: batch.record(at: $0).value ?? []) }
            unseen.withLock { $0.subtract(hashes) }
        }
        loader.observer.before = { state, decision, _ in
            if let gap = JournalGap(recordedBy: decision, after: state.at) {
                recordedUntil[state.id] = gap.until
            }
        }
        let clusters = try await loader.load(log).reader.sorted
        let missing = unseen.withLock { $0 }
        var lostUntil: [Int32: Timestamp] = [:]
        for trace in suspects where missing.contains(trace.mark.hash) {
            lostUntil[trace.partition] = max(lostUntil[trace.partition] ?? .zero, trace.at)
        }
        // A record that has stopped its cluster is damaged, and a person decides what becomes of it.
        for cluster in clusters where cluster.stopped != nil { lostUntil[cluster.partition] = nil }
        return clusters.filter { cluster in
            guard cluster.fold.isKept, let lost = lostUntil[cluster.partition] else {
                return false
            }
            return recordedUntil[cluster.fold.id].map { $0 < lost } ?? true
        }
    }

    private func append(to cluster: ChainReader<State>.Cluster, noticed: Timestamp) async throws {
        let state = cluster.fold
        logger.warning(
            "the journal has lost its newest records; this is recorded, and inputs are decided again",
            ["cluster": .text(state.id.text)])
        let decision = State.Decision(
            about: .recordsLost(noticed: noticed), at: state.at, by: identity)
        let envelope = JournalEnvelope(extending: state.head, of: state.id)
        let bytes =
            switch decision.encoded(at: envelope) {
            case .record(let bytes): bytes
            case .entry(let entry): State.Decision.record(envelope, by: identity, entries: entry)
            }
        let outgoing = envelope.outgoing(
            value: bytes, hash: SHA256.hash(of: bytes), correlation: "")
        _ = try await log.append(NewRecord(outgoing, cluster.partition))
    }
}
