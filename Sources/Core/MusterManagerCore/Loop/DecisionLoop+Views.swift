internal import MusterChain
internal import MusterLog
internal import MusterValues

// Keeps the topic `members` whole. `ViewGate` avoids outdated views, and `MembersEnd` finds what has to be repaired.

extension DecisionLoop {
    mutating func noteViewAppended(of index: Int, at offset: Offset) {
        owned.update(reader.clusters.span[index].partition) {
            $0.membersEnd.noteAppended(at: offset)
        }
    }

    mutating func refillMembersIfNeeded(endingAt ends: SortedMap<TopicPartition, Offset>) {
        if isStopping { return }
        var inFlight: [Int32: UInt64] = [:]
        for index in publisher.clustersWithViewsInFlight {
            inFlight[reader.clusters.span[index].partition, default: 0] += 1
        }
        for (place, end) in ends {
            let partition = place.partition
            let needsRefill = owned[partition]?.membersEnd.needsRefill(
                endingAt: end, inFlight: inFlight[partition] ?? 0,
                journal: reader.positions[partition] ?? .zero)
            guard needsRefill == true else { continue }
            effects.log(
                .notice, "members \(partition) was changed by somebody else, and is filled again")
            publisher.updateGate(of: partition) { $0.doubt() }
            for index in pipelines.indices where reader.clusters.span[index].partition == partition
            {
                publisher.republishViews(of: index, publisherContext, &effects)
            }
        }
    }

    /// Follows each batch of the journal, and each answer about its end.
    mutating func openViewGateIfJournalIsRead(_ partition: Int32) {
        let (position, now) = (reader.positions[partition] ?? .zero, now)
        publisher.updateGate(of: partition) { $0.noteJournalRead(upTo: position, now: now) }
    }
}
