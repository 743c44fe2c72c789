internal import Glibc
package import MusterLog
package import MusterModel
internal import MusterState
package import MusterWire

/// Folds the journal. Managers, queries, audits and tests all use this reader.
///
/// A record is accepted only if it is in the partition of its cluster and extends the current head;
/// any other record is void. If an accepted record cannot be read, its cluster stops; the record is
/// never skipped. Because of the JSON reader inside, only one thread at a time may use a reader and
/// its copies.
package struct JournalReader {
    /// The result of reading one record.
    package enum Reading {
        /// The header of the partition.
        case header
        /// It extends the head of its cluster and was applied.
        case accepted(Accepted)
        /// It does not extend the head, so it has no effect. The index of its cluster in
        /// `clusters`, if it is known and belongs to this partition.
        case void(Int?)
        /// It is accepted but cannot be read. The cluster stops until a newer program reads it.
        case stopped(ClusterID, DecisionError)
    }

    /// An accepted decision with its position.
    package struct Accepted {
        /// Which of `clusters` it belongs to.
        package var index: Int
        package var sequence: SequenceNumber
        package var hash: Hash
        package var decision: Decision
        /// The nodes that it takes out of groups.
        package var left: [NodeID]
    }

    /// The current state of one cluster.
    package struct Cluster: Sendable {
        package var state: ClusterState
        /// The offset of the head; nil before the first record.
        package var headOffset: Offset?
        /// Records below this offset are part of the snapshot that the cluster began with.
        package var from: Offset
        /// Why the cluster stopped; nil if it did not.
        package var stopped: DecisionError?
        /// The end of the chain of a stopped cluster, whatever its records contain. A record that
        /// skips the unreadable one continues from there.
        package var beyond: Head?
        /// Whether there are records beyond the head that do not extend the chain.
        package var cut = ChainCut()
        package let partition: Int32
        /// The decisions of this process that were not read back yet, oldest first.
        fileprivate var own = InputQueue<OwnDecision>()
        /// The state that includes them; nil stands for `state`.
        package fileprivate(set) var ahead: ClusterState?
    }

    /// A decision that this process has appended to the journal. Its record need not be parsed.
    fileprivate struct OwnDecision: Sendable {
        let decision: Decision
        let record: [UInt8]
        let hash: Hash
    }

    /// Why the journal cannot be used at all.
    package enum Failure: Error, Hashable, Sendable {
        /// A partition holds decisions and no header before them, or its start was deleted.
        case noHeader(Int32)
        case badHeader(Int32, String)
        /// A partition is empty although other topics contain results of its decisions.
        case lost(Int32)
        /// A restore has not written all records of a partition.
        case halfRestored(Int32)
        /// Two partitions say different things.
        case headersDiffer(Int32)
    }

    /// The clusters in the order in which they were first seen; look them up by `index(of:)`.
    package private(set) var clusters: [Cluster] = []
    private var places: [ClusterID: Int] = [:]
    /// The cluster of the last record.
    private var latest = 0
    /// Clusters with records but without a first one, and the offset where this was noticed.
    package private(set) var rootless: [ClusterID: Offset] = [:]
    /// The hash of each partition's header, which the first record of a cluster extends.
    package private(set) var headers = SortedMap<Int32, Hash>()
    package private(set) var header: JournalHeader?
    /// Where to continue reading each partition.
    package private(set) var positions = SortedMap<Int32, Offset>()
    /// The last record of each partition and its hash, to detect a lost end.
    package private(set) var last = SortedMap<Int32, (offset: Offset, hash: Hash)>()
    package private(set) var acceptedCount: UInt64 = 0
    package private(set) var voidCount: UInt64 = 0
    /// Whether `cause.event` is kept in the decisions that `read` gives.
    package var withEvents = false

    private let records = JournalRecordReader()

    package init() {}

    /// A reader for any other thread that continues from here.
    package func copy() -> sending JournalReader {
        var copy = JournalReader()
        copy.clusters = clusters
        for index in clusters.indices { copy.forgetOwn(index) }
        copy.places = places
        copy.rootless = rootless
        copy.headers = headers
        copy.header = header
        copy.positions = positions
        copy.last = last
        copy.acceptedCount = acceptedCount
        copy.voidCount = voidCount
        return copy
    }

    /// Which of `clusters` that one is; nil when nothing of it was read.
    package func index(of cluster: ClusterID) -> Int? { places[cluster] }

    /// The state of a cluster; nil when nothing of it was read.
    package func state(of cluster: ClusterID) -> ClusterState? {
        places[cluster].map { clusters[$0].state }
    }

    /// The clusters in the order of their names.
    package var sorted: [Cluster] { clusters.sorted { $0.state.id < $1.state.id } }

    /// The partition of a cluster; nil before any header was read.
    package func partition(of cluster: ClusterID) -> Int32? {
        header.map { Partitioner.partition(of: cluster, count: $0.partitions) }
    }

    private static func extends(_ head: Head, _ envelope: JournalEnvelope) -> Bool {
        if DeliberateBug.chainCheckedByNumber.isOn {
            return envelope.sequence == head.sequence.next
        }
        return envelope.extends(head)
    }

    /// Reads the next record of a partition.
    ///
    /// - Parameters:
    ///   - value: the bytes as they lie in the log; nil is a tombstone, which is void.
    ///   - judge: gets each accepted decision before it is applied, and the state that it extends.
    package mutating func read(
        _ value: UnsafeRawBufferPointer?, at offset: Offset, of partition: Int32,
        judge: ((ClusterState, Decision) -> Void)? = nil
    ) throws(Failure) -> Reading {
        try read(value, parsed: nil, at: offset, of: partition, judge: judge)
    }

    /// The same for a record that may have been parsed already.
    mutating func read(
        _ value: UnsafeRawBufferPointer?, parsed: ParsedBatch.Record?, at offset: Offset,
        of partition: Int32, judge: ((ClusterState, Decision) -> Void)?
    ) throws(Failure) -> Reading {
        positions[partition] = offset.next
        guard let value else { return void() }
        guard let envelope = parsed?.envelope ?? JournalEnvelope(of: value) else {
            guard JournalHeader.begins(value) else { return void() }
            if headers[partition] == nil { try begin(partition, [UInt8](value), at: offset) }
            return .header
        }
        if headers[partition] == nil { throw .noHeader(partition) }
        guard let index = place(of: envelope, in: partition) else {
            if places[envelope.cluster] == nil, self.partition(of: envelope.cluster) == partition {
                rootless[envelope.cluster] = rootless[envelope.cluster] ?? offset
            }
            return void()
        }
        if offset < clusters[index].from { return .void(nil) }
        let isOwn = isNextOwn(value, index)
        let hash = isOwn ? clusters[index].own[0].hash : parsed?.hash ?? SHA256.hash(of: value)
        if clusters[index].stopped != nil, !passes(envelope, value, hash, index) {
            return .void(nil)
        }
        guard Self.extends(clusters.span[index].state.head, envelope) else {
            clusters[index].cut.note(envelope, hash, at: offset, head: clusters[index].state.head)
            return void(index)
        }
        clusters[index].cut = ChainCut()
        last[partition] = (offset, hash)
        let decision: Decision
        do {
            if isOwn {
                decision = clusters[index].own[0].decision
                clusters[index].own.removeFirst(1)
            } else {
                forgetOwn(index)
                if let parsed {
                    decision = parsed.decision
                } else {
                    decision = try records.decision(of: value, withEvent: withEvents)
                }
            }
        } catch {
            return stop(index, envelope, hash, error)
        }
        return accept(decision, envelope, hash, at: offset, index, judge)
    }

    private mutating func accept(
        _ decision: Decision, _ envelope: JournalEnvelope, _ hash: Hash, at offset: Offset,
        _ index: Int, _ judge: ((ClusterState, Decision) -> Void)?
    ) -> Reading {
        if case .manager(.skipped(let sequence, _, _)) = decision.cause,
            clusters[index].beyond == nil
        {
            return stop(index, envelope, hash, .disputed(sequence))
        }
        clusters[index].beyond = nil
        judge?(clusters[index].state, decision)
        let left = decision.nodesLeft(clusters.span[index].state.groups)
        // If the two states became one, the next decision would copy all nodes. A list can have very many.
        let keepsBothStates = clusters.span[index].state.hasMemberList
        if clusters[index].own.isEmpty, !keepsBothStates, let ahead = clusters[index].ahead.take() {
            clusters[index].state = ahead
        } else {
            clusters[index].state.evolve(decision, hash: hash)
        }
        clusters[index].headOffset = offset
        acceptedCount += 1
        return .accepted(
            Accepted(
                index: index, sequence: envelope.sequence, hash: hash, decision: decision,
                left: left))
    }

    /// Reads the next record of a partition, from bytes of one's own.
    package mutating func read(
        _ value: [UInt8]?, at offset: Offset, of partition: Int32
    ) throws(Failure) -> Reading {
        guard let value else {
            return try read(nil, parsed: nil, at: offset, of: partition, judge: nil)
        }
        return try value.withUnsafeBufferPointer { bytes throws(Failure) -> Reading in
            try read(UnsafeRawBufferPointer(bytes), at: offset, of: partition)
        }
    }

    private mutating func stop(
        _ index: Int, _ envelope: JournalEnvelope, _ hash: Hash, _ error: DecisionError
    ) -> Reading {
        clusters[index].stopped = error
        clusters[index].beyond = Head(sequence: envelope.sequence, hash: hash)
        return .stopped(envelope.cluster, error)
    }

    /// Whether a record of a stopped cluster skips the unreadable one. It then extends the end of
    /// the chain.
    private mutating func passes(
        _ envelope: JournalEnvelope, _ value: UnsafeRawBufferPointer, _ hash: Hash, _ index: Int
    ) -> Bool {
        guard let beyond = clusters[index].beyond, envelope.extends(beyond) else { return false }
        // An unreadable record skips nothing.
        let decision = try? records.decision(of: value)
        guard case .manager(.skipped(beyond.sequence, beyond.hash, _))? = decision?.cause else {
            clusters[index].beyond = Head(sequence: envelope.sequence, hash: hash)
            return false
        }
        clusters[index].state.head = beyond
        clusters[index].stopped = nil
        return true
    }

    private mutating func void(_ index: Int? = nil) -> Reading {
        voidCount += 1
        return .void(index)
    }

    private mutating func begin(
        _ partition: Int32, _ value: [UInt8], at offset: Offset
    ) throws(Failure) {
        let found: JournalHeader
        do {
            found = try JournalHeader(value, reader: JSONReader())
        } catch {
            throw .badHeader(partition, "\(error)")
        }
        if let header, header != found { throw .headersDiffer(partition) }
        header = found
        let hash = SHA256.hash(of: value)
        headers[partition] = hash
        last[partition] = (offset, hash)
    }

    private mutating func place(of envelope: JournalEnvelope, in partition: Int32) -> Int? {
        // Records of one cluster often follow each other.
        let isSame = latest < clusters.count && clusters.span[latest].state.id == envelope.cluster
        if let index = isSame ? latest : places[envelope.cluster] {
            latest = index
            return clusters[index].partition == partition ? index : nil
        }
        guard self.partition(of: envelope.cluster) == partition,
            envelope.sequence.value == 1, headers[partition] == envelope.previous
        else { return nil }
        return enter(envelope.cluster)
    }

    // MARK: Decisions of this process

    /// Applies a decision of this process to the state ahead, and keeps it until its record is read
    /// back.
    package mutating func expect(_ decision: Decision, record: [UInt8], hash: Hash, of index: Int) {
        if clusters[index].ahead == nil { clusters[index].ahead = clusters[index].state }
        clusters[index].ahead?.evolve(decision, hash: hash)
        clusters[index].own.append(OwnDecision(decision: decision, record: record, hash: hash))
    }

    /// Discards the decisions that were not read back, and the state with them.
    package mutating func forgetOwn(_ index: Int) {
        if clusters.span[index].ahead == nil { return }
        clusters[index].own = InputQueue()
        clusters[index].ahead = nil
    }

    /// Whether a value is the record of the oldest decision of this process. Comparing is faster
    /// than hashing.
    private func isNextOwn(_ value: UnsafeRawBufferPointer, _ index: Int) -> Bool {
        guard !clusters.span[index].own.isEmpty, let start = value.baseAddress else { return false }
        return clusters[index].own[0].record.withUnsafeBytes { record in
            record.count == value.count
                && record.baseAddress.map { memcmp($0, start, value.count) } == 0
        }
    }

    /// Adds a cluster without records.
    ///
    /// - Returns: its index in `clusters`; nil before the header of its partition was read.
    package mutating func enter(_ cluster: ClusterID) -> Int? {
        if let index = places[cluster] { return index }
        guard let partition = partition(of: cluster), let genesis = headers[partition] else {
            return nil
        }
        rootless[cluster] = nil
        places[cluster] = clusters.count
        let state = ClusterState(id: cluster, genesis: genesis)
        clusters.append(Cluster(state: state, from: .zero, partition: partition))
        return clusters.count - 1
    }

    /// Sets the header of a partition, for a reader that starts after it.
    package mutating func take(header value: [UInt8], of partition: Int32) throws(Failure) {
        if headers[partition] != nil { return }
        try begin(partition, value, at: .zero)
    }

    /// Begins a cluster with a snapshot: the state as of journal offset `from`.
    package mutating func take(_ state: ClusterState, headOffset: Offset, from: Offset) {
        guard let partition = partition(of: state.id), places[state.id] == nil else { return }
        places[state.id] = clusters.count
        clusters.append(
            Cluster(state: state, headOffset: headOffset, from: from, partition: partition))
        if last[partition].map({ $0.offset < headOffset }) ?? true {
            last[partition] = (headOffset, state.head.hash)
        }
    }

    /// Notes the end of a batch whose records were read: where to continue, and the last record,
    /// void or not.
    package mutating func finish(_ batch: RecordBatch) {
        let partition = batch.partition.partition
        skip(to: batch.next, of: partition)
        guard batch.count > 0 else { return }
        let view = batch[batch.count - 1]
        if let known = last[partition], known.offset >= view.offset { return }
        let hash = view.value.map { SHA256.hash(of: $0) } ?? SHA256.hash(of: [])
        last[partition] = (view.offset, hash)
    }

    /// Says that everything of the partition below the offset was read, or need not be.
    package mutating func skip(to offset: Offset, of partition: Int32) {
        positions[partition] = max(positions[partition] ?? .zero, offset)
    }
}

extension JournalReader.Failure: CustomStringConvertible {
    package var description: String {
        switch self {
        case .noHeader(let partition):
            "journal partition \(partition) has no header before its decisions: its start is gone or "
                + "it is no journal; add its later decisions to a backup that has the start, with "
                + "`muster backup FILE`, and restore that to a new log"
        case .lost(let partition):
            "journal partition \(partition) is empty, but the topics beside it hold what was decided "
                + "from it: it was deleted or made anew; restore it from a copy with `muster restore FILE`, or "
                + "begin another log and adopt the clusters"
        case .halfRestored(let partition):
            "journal partition \(partition) is half restored; wait until the restore has ended, "
                + "or run it again"
        case .badHeader(let partition, let reason):
            "the header of journal partition \(partition) cannot be read: \(reason); use the "
                + "version of Muster that made this log"
        case .headersDiffer(let partition):
            "the header of journal partition \(partition) differs from that of another partition: "
                + "the topic was put together from two logs; restore it"
        }
    }
}
