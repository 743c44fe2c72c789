internal import MusterJournal
package import MusterLog
package import MusterModel

// Conditions that hold after every input. Only tests and the simulator check them.

extension ManagerLoop {
    /// Contradictions in the internal state, as sentences; empty if there are none.
    package var violations: [String] {
        var found: [String] = []
        for index in pipelines.indices {
            let name = reader.clusters.span[index].state.id.text
            for text in wrong(in: index) {
                found.append("\(name): \(text)")
            }
        }
        let queued = pipelines.reduce(0) { $0 + $1.queue.count }
        if queued != counts.queued {
            found.append("\(queued) are queued, counted \(counts.queued)")
        }
        let flying = pipelines.reduce(0) { $0 + $1.inFlight.count }
        if flying != appends.count { found.append("\(flying) fly, \(appends.count) are known") }
        return found
    }

    private func wrong(in index: Int) -> [String] {
        let (pipeline, state) = (pipelines[index], reader.clusters[index].state)
        let waiting = pipeline.waiting.indices.map { pipeline.waiting[$0].position }
        var found: [String] = []
        let head = ahead(index).head
        let sequence = state.head.sequence.value + UInt64(pipeline.inFlight.count)
        if head.sequence.value != sequence {
            found.append("ahead is at \(head.sequence), with what flies it would be \(sequence)")
        }
        if let last = pipeline.inFlight.last, last.hash != head.hash {
            found.append("ahead does not end with what was appended last")
        }
        if let front = pipeline.inFlight.first, front.previous != state.head.hash {
            found.append("what is in flight does not extend what was read back")
        }
        for (partition, offset) in pipeline.considered {
            let waits = waiting.last { $0.partition == partition }
            let known = max(
                pipeline.settled[partition] ?? .zero, state.next[partition] ?? .zero,
                waits?.offset.next ?? .zero)
            if offset > known { found.append("\(offset) is called considered, and is not kept") }
        }
        if pipeline.isResetting && !pipeline.inFlight.isEmpty { found.append("appends in a reset") }
        if pipeline.isResetting && !pipeline.waiting.isEmpty { found.append("waits in a reset") }
        for position in waiting {
            if position.offset < state.next[position.partition] ?? .zero {
                found.append("waits for \(position.offset), which is covered")
            }
            if position.offset >= pipeline.considered[position.partition] ?? .zero {
                found.append("waits for \(position.offset), which it did not consider")
            }
        }
        for (partition, offset) in pipeline.settled
        where offset > pipeline.considered[partition] ?? .zero {
            found.append("\(offset) is settled and was not considered")
        }
        return found + disorder(in: waiting + pipeline.queue.all.map(\.position))
    }

    /// The inputs of one partition must be considered in order.
    private func disorder(in positions: [Position]) -> [String] {
        var last = SortedMap<TopicPartition, Offset>()
        var found: [String] = []
        for position in positions {
            if let before = last[position.partition], before >= position.offset {
                found.append("\(position.offset) waits behind \(before)")
            }
            last[position.partition] = position.offset
        }
        return found
    }

    /// The clusters with decisions in flight, waiting inputs or a reset, as sentences.
    package var flying: [String] {
        var found: [String] = []
        for index in pipelines.indices {
            let pipeline = pipelines[index]
            if pipeline.inFlight.isEmpty && pipeline.queue.isEmpty && !pipeline.isResetting {
                continue
            }
            let offsets = pipeline.inFlight.map { $0.offset.map { "\($0)" } ?? "?" }
            found.append(
                "\(reader.clusters.span[index].state.id): flying to \(offsets), \(pipeline.queue.count) "
                    + "queued, reset \(pipeline.reset), yielding \(pipeline.isYielding), not before "
                    + "\(pipeline.notBefore)")
        }
        return found
    }

    /// What the loop still has to do, as sentences; empty if nothing is in flight, waiting or being
    /// published.
    package var unrest: [String] {
        var found = flying
        if unlooked > 0 { found.append("\(unlooked) clusters were not looked at") }
        if !publications.isEmpty { found.append("publishing \(publications.count)") }
        if !unpublished.isEmpty { found.append("\(unpublished.count) to be published") }
        if changedViews.hasFailed { found.append("views to be published again") }
        if let checkpointing { found.append("a checkpoint to \(checkpointing.ends)") }
        if !found.isEmpty { found.append("it is \(now), the journal is at \(reader.positions)") }
        return found
    }

    /// The decisions of a cluster that were appended but not read back, oldest first.
    package func flyingHashes(of cluster: ClusterID) -> [Hash] {
        reader.index(of: cluster).map { pipelines[$0].inFlight.map(\.hash) } ?? []
    }

    /// What this manager has heard about the nodes of a cluster.
    package func evidence(of cluster: ClusterID) -> Evidence {
        reader.index(of: cluster).map { pipelines[$0].evidence } ?? Evidence()
    }

    /// Whether this manager publishes the results of a journal partition.
    package func publishes(_ partition: Int32) -> Bool { owned[partition]?.publishes ?? false }

    /// The commands that are not yet known to be in the log.
    package var publishing: [NewRecord] {
        (publications.values + unpublished).compactMap { publication in
            if case .command(let record) = publication { record } else { nil }
        }
    }
}
