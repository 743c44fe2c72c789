internal import MusterChain
internal import MusterFormat
internal import MusterLog
internal import MusterValues

// Gives the rules a `LogProof`, and has them run again when it changes (rule 10.15).

extension DecisionLoop {
    /// The shortest lease for which this manager writes probes; nil if it writes none.
    package var leaseToProve: Duration? {
        if isStopping { return nil }
        guard subscriber.subscription != nil else { return proofNeeds.shortestLease }
        return min(proofNeeds.shortestLease ?? subscriber.lease, subscriber.lease)
    }

    package var proof: LogProof {
        var proof = LogProof(readUntil: readUntil)
        proof.gaps = gaps.all
        return proof
    }

    private var readUntil: Timestamp {
        guard let provenAt = probes.provenAt, let time = clock.time(now) else { return .zero }
        return time - (now - provenAt)
    }

    /// See `Checkpoint.gapsCountedUntil`. Only accepted decisions count, and only a manager that has read
    /// the history knows all gaps.
    func gapsCountedUntil(in partition: Int32) -> Timestamp? {
        let (previous, proof) = (checkpointer.newest[partition]?.gapsCountedUntil, proof)
        var earliest: Timestamp?
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            guard let start = reader.clusters.span[index].fold.startOfOldestDelay else { continue }
            guard isCaughtUp(index), proof.readUntil > .zero else { return previous }
            let uncounted = proof.gap(longerThan: lease(index) / 2, after: start)
            earliest = min(earliest ?? proof.readUntil, uncounted?.from ?? proof.readUntil)
        }
        return earliest
    }

    /// Follows each turn of a cluster, and each change of its owner.
    mutating func noteNeedOfProof(_ index: Int) {
        guard let lease = ahead(index).leaseToProve, reader.clusters.span[index].stopped == nil,
            owned.look(reader.clusters.span[index].partition, { _ in true }) == true
        else { return proofNeeds.note(nil, of: index) }
        proofNeeds.note(lease, of: index)
        let time = max(clock.time(now) ?? .zero, ahead(index).at)
        if time >= readUntil + lease / 2 { proofNeeds.noteWaiting(index) }
    }

    /// Begins to prove that a partition of `heartbeats` works, or goes back to look for earlier gaps.
    ///
    /// - Parameter start: from when its records are read; nil if that is not known.
    mutating func beginProving(_ partition: TopicPartition, since start: Timestamp?) {
        guard let cursor = heartbeats.cursors[partition] else { return }
        let hasHistory = cursor.position < cursor.end
        if let start = start ?? (hasHistory ? nil : .zero) { gaps.begin(partition, at: start) }
        probes.noteRead(partition, upTo: cursor.reached)
    }

    mutating func noteGap(before appended: Timestamp, in partition: TopicPartition) {
        let length = gaps.note(appended, in: partition)
        if length > .zero { evaluateAgain(proofNeeds.clusters(affectedByGapOf: length), .full) }
    }

    /// Follows each move of the partition's cursor.
    mutating func noteProbesRead(in partition: TopicPartition) {
        guard let reached = heartbeats.cursors[partition]?.reached else { return }
        let before = probes.provenAt
        probes.noteRead(partition, upTo: reached)
        if probes.provenAt != before { evaluateAgain(proofNeeds.takeWaiting(), .timed) }
    }

    /// - Returns: whether the token is that of a probe.
    mutating func acknowledgeProbe(_ token: UInt64, at offset: Offset) -> Bool {
        let before = probes.provenAt
        guard probes.acknowledge(token, at: offset) else { return false }
        if probes.provenAt != before { evaluateAgain(proofNeeds.takeWaiting(), .timed) }
        return true
    }

    private mutating func evaluateAgain(_ clusters: [Int], _ urge: Urge) {
        for index in clusters {
            pipelines[index].schedule.request(urge)
            agenda.add(index)
        }
    }
}
