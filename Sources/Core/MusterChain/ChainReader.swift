internal import Glibc
package import MusterFormat
package import MusterLog
package import MusterValues

/// Folds the journal. Managers, queries, audits and tests all use this reader.
///
/// A record is accepted only if it is in the partition of its cluster and extends the current head;
/// any other record is void. If an accepted record cannot be read, its cluster stops; the record is
/// never skipped. Because of the JSON reader inside, only one thread at a time may use a reader and
/// its copies.
package struct ChainReader<State: ClusterFold> {
    /// What it folds.
    package typealias Decision = State.Decision
    package typealias Failure = JournalFailure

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

    /// An accepted record.
    package struct Accepted {
        /// Which of `clusters` it belongs to.
        package var index: Int
        package var hash: Hash
        /// At least one, in order.
        package var decisions: [Applied]
    }

    /// An accepted decision with its number, and the hash of its record.
    package struct Applied {
        package var head: Head
        package var decision: Decision
        /// See `ClusterFold.nodesLeaving`.
        package var left: [NodeID]
    }

    /// Who wants to see each decision of a record, with the state at that point.
    package struct Observer {
        /// Gets the state that the decision extends.
        package var before: ((State, Decision) -> Void)?
        /// Gets the state after it. Keeping a state is expensive, because the next decision has to copy it.
        package var after: ((Applied, State) -> Void)?

        package init() {}
    }

    /// The current state of one cluster.
    package struct Cluster: Sendable {
        package var fold: State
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
        /// The records of this process that were not read back yet, oldest first.
        fileprivate var own = InputQueue<OwnRecord>()
        /// The state that includes them; nil stands for `fold`.
        package fileprivate(set) var ahead: State?

        /// The state with all decisions of this process.
        @inline(__always)
        package var newest: State { if let ahead { ahead } else { fold } }
    }

    /// A record that this process has appended to the journal. It need not be parsed.
    fileprivate struct OwnRecord: Sendable {
        let decisions: [Decision]
        let record: [UInt8]
        let hash: Hash
    }

    /// The clusters in the order in which they were first seen; look them up by `index(of:)`.
    package private(set) var clusters: [Cluster] = []
    private var places: [ClusterID: Int] = [:]
    /// The cluster of the last record.
    private var latest = 0
    /// Clusters with records but without a first one, and the offset where this was noticed.
    package private(set) var rootless: [ClusterID: Offset] = [:]
    private var partitionHeaders = PartitionHeaders()
    /// The hash of each partition's header, which the first record of a cluster extends.
    package var headers: SortedMap<Int32, Hash> { partitionHeaders.hashes }
    package var header: JournalHeader? { partitionHeaders.header }
    /// Where to continue reading each partition.
    package private(set) var positions = SortedMap<Int32, Offset>()
    /// The last record of each partition and its hash, to detect a lost end.
    package private(set) var last = SortedMap<Int32, (offset: Offset, hash: Hash)>()
    package private(set) var acceptedCount: UInt64 = 0
    package private(set) var voidCount: UInt64 = 0
    package var decoding = Decoding()

    private let json = JSONReader()

    package init() {}

    /// A reader for any other thread that continues from here.
    package func copy() -> sending Self {
        var copy = Self()
        copy.clusters = clusters
        for index in clusters.indices { copy.forgetOwn(index) }
        copy.places = places
        copy.rootless = rootless
        copy.partitionHeaders = partitionHeaders
        copy.positions = positions
        copy.last = last
        copy.acceptedCount = acceptedCount
        copy.voidCount = voidCount
        return copy
    }

    /// Which of `clusters` that one is; nil when nothing of it was read.
    package func index(of cluster: ClusterID) -> Int? { places[cluster] }

    /// The state of a cluster; nil when nothing of it was read.
    package func fold(of cluster: ClusterID) -> State? {
        places[cluster].map { clusters[$0].fold }
    }

    /// The journal partition that an input partition belongs to.
    package func journalPartition(of input: TopicPartition) -> Int32 {
        input.partition % Int32(clamping: header?.partitions ?? .max)
    }

    /// The clusters in the order of their names.
    package var sorted: [Cluster] { clusters.sorted { $0.fold.id < $1.fold.id } }

    /// The partition of a cluster; nil before any header was read.
    package func partition(of cluster: ClusterID) -> Int32? {
        header.map { Partitioner.partition(of: cluster, count: $0.partitions) }
    }

    /// Reads the next record of a partition.
    ///
    /// - Parameter value: the bytes as they lie in the log; nil is a tombstone, which is void.
    package mutating func read(
        _ value: UnsafeRawBufferPointer?, at offset: Offset, of partition: Int32,
        observer: Observer = Observer()
    ) throws(Failure) -> Reading {
        try read(value, parsed: nil, at: offset, of: partition, observer: observer)
    }

    /// The same for a record that may have been parsed already.
    package mutating func read(
        _ value: UnsafeRawBufferPointer?, parsed: ParsedRecord<State>?, at offset: Offset,
        of partition: Int32, observer: Observer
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
        guard envelope.extends(clusters.span[index].fold.head) else {
            clusters[index].cut.note(envelope, hash, at: offset, head: clusters[index].fold.head)
            return void(index)
        }
        clusters[index].cut = ChainCut()
        last[partition] = (offset, hash)
        if isOwn {
            let decisions = clusters[index].own[0].decisions
            clusters[index].own.removeFirst(1)
            return accept(decisions, envelope, hash, at: offset, index, observer)
        }
        forgetOwn(index)
        do {
            let decisions =
                if let parsed { parsed.decisions } else {
                    try State.decisions(in: value, envelope, json, decoding)
                }
            return accept(decisions, envelope, hash, at: offset, index, observer)
        } catch {
            return stop(index, envelope, hash, error)
        }
    }

    private mutating func accept(
        _ decisions: [Decision], _ envelope: JournalEnvelope, _ hash: Hash, at offset: Offset,
        _ index: Int, _ observer: Observer
    ) -> Reading {
        if case .skipped(let sequence, _, _)? = decisions.first?.managerCause,
            clusters[index].beyond == nil
        {
            return stop(index, envelope, hash, .disputed(sequence))
        }
        clusters[index].beyond = nil
        // If the two states become one, the next decision copies it.
        let takesAhead =
            decisions.count == 1 && clusters[index].own.isEmpty
            && clusters.span[index].ahead?.isCheapToCopy == true
        var applied: [Applied] = []
        applied.reserveCapacity(decisions.count)
        for decision in decisions {
            observer.before?(clusters[index].fold, decision)
            let left = clusters.span[index].fold.nodesLeaving(in: decision)
            if takesAhead, let ahead = clusters[index].ahead.take() {
                clusters[index].fold = ahead
            } else {
                clusters[index].fold.evolve(decision, hash: hash)
                if let ahead = clusters[index].ahead {
                    clusters[index].fold.shareMemory(changedBy: decision, with: ahead)
                }
            }
            let step = Applied(head: clusters.span[index].fold.head, decision: decision, left: left)
            applied.append(step)
            observer.after?(step, clusters[index].fold)
        }
        clusters[index].headOffset = offset
        acceptedCount += UInt64(decisions.count)
        return .accepted(Accepted(index: index, hash: hash, decisions: applied))
    }

    /// Reads the next record of a partition, from bytes of one's own.
    package mutating func read(
        _ value: [UInt8]?, at offset: Offset, of partition: Int32
    ) throws(Failure) -> Reading {
        guard let value else {
            return try read(nil, parsed: nil, at: offset, of: partition, observer: Observer())
        }
        return try value.withUnsafeBufferPointer { bytes throws(Failure) -> Reading in
            try read(UnsafeRawBufferPointer(bytes), at: offset, of: partition)
        }
    }

    private mutating func stop(
        _ index: Int, _ envelope: JournalEnvelope, _ hash: Hash, _ error: DecisionError
    ) -> Reading {
        clusters[index].stopped = error
        clusters[index].beyond = Head(sequence: envelope.last, hash: hash)
        return .stopped(envelope.cluster, error)
    }

    /// Whether a record of a stopped cluster skips the unreadable one. It then extends the end of
    /// the chain.
    private mutating func passes(
        _ envelope: JournalEnvelope, _ value: UnsafeRawBufferPointer, _ hash: Hash, _ index: Int
    ) -> Bool {
        guard let beyond = clusters[index].beyond, envelope.extends(beyond) else { return false }
        // An unreadable record skips nothing.
        let decision = try? State.decisions(in: value, envelope, json, decoding).first
        guard case .skipped(beyond.sequence, beyond.hash, _)? = decision?.managerCause else {
            clusters[index].beyond = Head(sequence: envelope.last, hash: hash)
            return false
        }
        clusters[index].fold.head = beyond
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
        last[partition] = (offset, try partitionHeaders.take(value, of: partition))
    }

    private mutating func place(of envelope: JournalEnvelope, in partition: Int32) -> Int? {
        // Records of one cluster often follow each other.
        let isSame = latest < clusters.count && clusters.span[latest].fold.id == envelope.cluster
        if let index = isSame ? latest : places[envelope.cluster] {
            latest = index
            return clusters[index].partition == partition ? index : nil
        }
        guard self.partition(of: envelope.cluster) == partition,
            envelope.sequence.value == 1, headers[partition] == envelope.previous
        else { return nil }
        return enter(envelope.cluster)
    }

    // MARK: Following only some partitions

    /// What a reader knows of its partitions, for another reader of the same journal.
    package struct Part: Sendable {
        package let positions: SortedMap<Int32, Offset>
        fileprivate let last: SortedMap<Int32, (offset: Offset, hash: Hash)>
        fileprivate let clusters: [Cluster]
    }

    package var part: Part { Part(positions: positions, last: last, clusters: clusters) }

    /// Continues in a partition from where another reader has come. Known clusters keep their indexes.
    package mutating func adopt(_ partition: Int32, from part: Part) {
        (positions[partition], last[partition]) = (part.positions[partition], part.last[partition])
        for cluster in part.clusters where cluster.partition == partition {
            if let index = enter(cluster.fold.id) { clusters[index] = cluster }
        }
    }

    /// Frees the states of a partition, which is not read until `adopt`. Its clusters stay, without content.
    package mutating func drop(_ partition: Int32) {
        guard let genesis = headers[partition] else { return }
        (positions[partition], last[partition]) = (nil, nil)
        for index in clusters.indices where clusters[index].partition == partition {
            let empty = State(id: clusters[index].fold.id, genesis: genesis)
            clusters[index] = Cluster(fold: empty, from: .zero, partition: partition)
        }
    }

    // MARK: Decisions of this process

    /// Changes the state ahead, which includes the decisions of this process that were not read back.
    package mutating func changeAhead(of index: Int, _ change: (inout State) -> Void) {
        var ahead = clusters[index].ahead.take() ?? clusters[index].fold
        change(&ahead)
        clusters[index].ahead = ahead
    }

    /// Keeps the decisions of an appended record until it is read back. The state ahead must have them.
    package mutating func expect(
        _ decisions: [Decision], record: [UInt8], hash: Hash, of index: Int
    ) {
        clusters[index].own.append(OwnRecord(decisions: decisions, record: record, hash: hash))
    }

    /// Discards the decisions that were not read back, and the state with them.
    package mutating func forgetOwn(_ index: Int) {
        if clusters.span[index].ahead == nil { return }
        clusters[index].own = InputQueue()
        clusters[index].ahead = nil
    }

    /// Whether a value is the oldest record of this process. Comparing is faster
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
        let state = State(id: cluster, genesis: genesis)
        clusters.append(Cluster(fold: state, from: .zero, partition: partition))
        return clusters.count - 1
    }

    /// Sets the header of a partition, for a reader that starts after it.
    package mutating func take(header value: [UInt8], of partition: Int32) throws(Failure) {
        if headers[partition] != nil { return }
        try begin(partition, value, at: .zero)
    }

    /// Begins a cluster with a snapshot: the state as of journal offset `from`.
    package mutating func take(_ state: State, headOffset: Offset, from: Offset) {
        guard let partition = partition(of: state.id), places[state.id] == nil else { return }
        places[state.id] = clusters.count
        clusters.append(
            Cluster(fold: state, headOffset: headOffset, from: from, partition: partition))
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

    /// From here on, the states are kept as people need them. See `Decoding`.
    mutating func prepareForPeople() {
        decoding.isForPeople = true
        for index in clusters.indices { clusters[index].fold.prepareForPeople() }
    }

    /// Says that everything of the partition below the offset was read, or need not be.
    package mutating func skip(to offset: Offset, of partition: Int32) {
        positions[partition] = max(positions[partition] ?? .zero, offset)
    }
}
