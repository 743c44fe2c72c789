internal import MusterFormat
internal import MusterLog
internal import MusterValues

/// What lies in the topic `snapshots`: the newest record of each key. Damaged ones and those of another
/// fold are left out.
struct StoredSnapshots<State: ClusterFold> {
    typealias Snapshot = StateSnapshot<State>

    /// Whose states are read. That is nearly all of the work.
    enum Choice {
        case all
        case only(ClusterID)
        case none
    }

    /// There may be many, in no order: sorted once they are all known.
    private(set) var snapshots: [ClusterID: Snapshot] = [:]
    private(set) var checkpoints = SortedMap<Int32, Checkpoint>()
    /// When each checkpoint was written.
    private var checkpointTimes = SortedMap<Int32, Timestamp>()
    private let choice: Choice

    /// So many versions of a key are tried, the newest first.
    private static var versionsMax: Int { 4 }
    /// More records are quicker to read in their order than by their keys.
    private static var lookedUpMax: Int { 256 }
    private static var checkpointPrefix: String.UTF8View { "p/".utf8 }

    init(_ choice: Choice) { self.choice = choice }

    /// Adds the records of a partition.
    mutating func read(_ partition: Int32, of log: any EventLog) async throws {
        // Until the topic is compacted, it has many versions of a key, and snapshots are large.
        var versions: [[UInt8]?: [LogRecord]] = [:]
        try await eachChosenRecord(of: TopicPartition(.snapshots, partition), log) { record in
            if versions[record.key]?.count == Self.versionsMax {
                versions[record.key]?.removeFirst()
            }
            versions[record.key, default: []].append(record)
        }
        let json = JSONReader()
        for key in Array(versions.keys) {
            _ = versions.removeValue(forKey: key)?.last { take($0, json) }
        }
    }

    /// The records of the journal that the checkpoints and snapshots name.
    func traces(_ reader: ChainReader<State>) -> [RecordTrace] {
        var traces: [RecordTrace] = []
        for (partition, checkpoint) in checkpoints {
            let time = checkpointTimes[partition] ?? .zero
            for (place, mark) in checkpoint.marks where place.topic == .journal {
                traces.append(RecordTrace(partition: place.partition, mark: mark, at: time))
            }
        }
        for (cluster, snapshot) in snapshots {
            guard let head = snapshot.head, let partition = reader.partition(of: cluster) else {
                continue
            }
            traces.append(RecordTrace(partition: partition, mark: head, at: snapshot.state.at))
        }
        return traces
    }

    /// The checkpoint that a record holds; nil for anything else.
    static func checkpoint(in batch: RecordBatch, _ index: Int, _ json: JSONReader) -> Checkpoint? {
        guard batch[index].key?.starts(with: checkpointPrefix) == true else { return nil }
        return checkpoint(in: batch.record(at: index), json)
    }

    private static func checkpoint(in record: LogRecord, _ json: JSONReader) -> Checkpoint? {
        let checkpoint = record.value?.withUnsafeBytes {
            // If a checkpoint cannot be read, an older one is used. This costs time only.
            try? Checkpoint($0, headers: record.headers, reader: json)
        }
        return checkpoint?.foldVersion == Checkpoint.foldVersionOfProgram ? checkpoint : nil
    }

    private func eachChosenRecord(
        of place: TopicPartition, _ log: any EventLog, _ body: (LogRecord) -> Void
    ) async throws {
        var onlyKey: [UInt8]?
        if case .only(let cluster) = choice { onlyKey = Snapshot.key(of: cluster) }
        if let onlyKey, let found = try await lookUp(onlyKey, in: place, log) {
            return found.forEach(body)
        }
        // What is missing is folded from the journal.
        _ = try await log.eachRecord(of: place) { batch, index in
            let key = batch[index].key
            if key?.starts(with: Self.checkpointPrefix) == true {
                return body(batch.record(at: index))
            }
            switch choice {
            case .none: return
            case .only where key?.elementsEqual(onlyKey ?? []) != true: return
            case .only, .all: body(batch.record(at: index, withHeaders: false))
            }
        }
    }

    /// The checkpoints, and the records with this key; nil if the log cannot look them up.
    private func lookUp(_ key: [UInt8], in place: TopicPartition, _ log: any EventLog) async throws
        -> [LogRecord]?
    {
        // In this order, the snapshot is at least as new as the checkpoint.
        guard
            let checkpoints = try await log.records(
                of: place, keyPrefix: String(Self.checkpointPrefix), max: Self.lookedUpMax),
            let snapshots = try await log.records(
                of: place, keyPrefix: String(decoding: key, as: UTF8.self), max: Self.lookedUpMax)
        else { return nil }
        return checkpoints + snapshots.filter { $0.key == key }
    }

    /// - Returns: whether the record has a usable checkpoint or snapshot.
    private mutating func take(_ record: LogRecord, _ json: JSONReader) -> Bool {
        if record.key?.starts(with: Self.checkpointPrefix) == true {
            guard let checkpoint = Self.checkpoint(in: record, json) else { return false }
            checkpoints[checkpoint.partition] = checkpoint
            checkpointTimes[checkpoint.partition] = record.appended
            return true
        }
        // The same applies to a snapshot: its cluster is folded from the journal.
        guard let snapshot = record.value.flatMap({ Snapshot(stored: $0, json) }),
            snapshot.foldVersion == Checkpoint.foldVersionOfProgram, snapshot.state.isConsistent
        else { return false }
        if case .only(let cluster) = choice, snapshot.state.id != cluster { return false }
        snapshots[snapshot.state.id] = snapshot
        return true
    }
}
