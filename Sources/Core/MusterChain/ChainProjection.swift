package import MusterFormat
package import MusterLog
package import MusterValues

/// The state of all clusters, read from the journal up to its end.
///
/// Managers, the command line and audits load it in the same way: first the snapshots, then the
/// rest of the journal. Without snapshots the whole journal is read, with the same result.
package struct ChainProjection<State: ClusterFold> {
    /// Who wants to see each decision, with the position of its record.
    package struct Observer {
        /// Gets the state that the decision extends.
        package var before: ((State, State.Decision, Position) -> Void)?
        /// Gets the state after it. An error ends the reading after that record.
        package var after: ((ChainReader<State>.Applied, State, Position) throws -> Void)?

        package init() {}
    }

    package var reader = ChainReader<State>()
    /// The newest checkpoint of each partition that has one, in order.
    package var checkpoints: [Checkpoint] = []
    /// The append time of the newest journal record that was read; nil when there was none.
    package var newest: Timestamp?
    /// How many records of the journal were read.
    package var recordCount: UInt64 = 0
    /// How many clusters began with a snapshot.
    package var snapshotCount = 0
    /// The records that checkpoints and snapshots name, but that the journal lacks at their offsets.
    package var misplacedRecords: [RecordTrace] = []
    /// The one cluster that is folded; nil: all clusters of the partitions that are read.
    package internal(set) var only: ClusterID?
    /// Whether other clusters were passed over for that reason. They may be forgotten.
    package internal(set) var hasLeftOutClusters = false

    package init() {}

    /// The version of the fold. Snapshots of other versions are ignored.
    package static var foldVersion: UInt32 { Checkpoint.foldVersionOfProgram }

    /// Reads the next records of a journal partition.
    package mutating func read(_ batch: RecordBatch, observer: Observer) throws {
        try read(batch, parsed: nil, observer)
    }

    mutating func read(
        _ batch: RecordBatch, parsed: [ParsedRecord<State>?]?, _ observer: Observer
    ) throws {
        var position = Position(batch.partition, .zero)
        var outcome = Result<Void, any Error>.success(())
        var ofRecord = ChainReader<State>.Observer()
        if let before = observer.before { ofRecord.before = { before($0, $1, position) } }
        if let after = observer.after {
            ofRecord.after = { applied, state in
                if case .success = outcome {
                    outcome = Result { try after(applied, state, position) }
                }
            }
        }
        try withExtendedLifetime(batch) {
            for index in batch.indices {
                let view = batch[index]
                position.offset = view.offset
                if isLeftOut(view) {
                    hasLeftOutClusters = true
                } else {
                    _ = try reader.read(
                        view.value, parsed: parsed?[index], at: view.offset,
                        of: batch.partition.partition, observer: ofRecord)
                }
                recordCount += 1
                newest = max(newest ?? view.appended, view.appended)
                try outcome.get()
            }
            reader.finish(batch)
        }
    }

    private func isLeftOut(_ record: RecordView) -> Bool {
        guard let only, let value = record.value, let envelope = JournalEnvelope(of: value) else {
            return false
        }
        return envelope.cluster != only
    }
}
