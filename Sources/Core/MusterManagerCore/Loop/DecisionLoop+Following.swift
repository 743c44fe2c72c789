import MusterChain
import MusterFormat
import MusterLog
import MusterValues

// Drops and loads partitions of the journal. `FollowedPartitions` says which ones are needed.
extension DecisionLoop {
    /// Follows each change of what is needed.
    mutating func followNeededPartitions() {
        guard settings.driverLoadsPartitions, !isStopping else { return }
        for partition in followed.takeUnneeded(of: reader.positions.keys) { drop(partition) }
        let missing = followed.takeMissing()
        if !missing.isEmpty { effects.append(.load(missing)) }
    }

    /// The partition is released, so no input of its clusters waits.
    private mutating func drop(_ partition: Int32) {
        effects.append(.stopReading(TopicPartition(.journal, partition)))
        checkpointer.stopAwaiting(partition)
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            discardDecisionsInFlight(index)
            pipelines[index] = ClusterPipeline()
            snapshots.noteFailure(of: index)
        }
        reader.drop(partition)
        finishCheckpointIfRead()
    }

    mutating func adopt(_ journal: LoadedJournal<State>) {
        for (partition, position) in journal.part.positions where followed.noteLoaded(partition) {
            reader.adopt(partition, from: journal.part)
            addMissingPipelines()
            checkpointer.replace(of: partition, with: journal.checkpoints)
            effects.append(.read(TopicPartition(.journal, partition), from: position))
            for cluster in reader.clusters where cluster.partition == partition {
                if let error = cluster.stopped { logStoppedCluster(cluster.fold.id, error) }
            }
            // Its last owner may still be at work.
            if let newest = journal.newest,
                (clock.time(now) ?? newest) - newest < HandOver.usualLength
            {
                publisher.updateGate(of: partition) { [now] in
                    $0.noteDecisionOfOtherManager(now: now)
                }
            }
        }
        assign(followed.assigned)
    }
}
