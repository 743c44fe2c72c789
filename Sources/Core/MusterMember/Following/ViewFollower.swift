package import MusterFormat
package import MusterLog
package import MusterValues

/// What a follower makes of a record of the topic `members`.
package protocol NodeRecord {
    /// The node that it describes.
    var node: NodeID { get }
    /// The time of the decision that it follows.
    var at: Timestamp { get }
    /// The number of that decision.
    var sequence: SequenceNumber { get }

    /// Nil for a record of another kind of cluster.
    static func read(_ stored: LogRecord, _ events: CloudEventReader) throws(JSONReadError) -> Self?

    /// - Parameter records: by name.
    static func membership(of records: [Self], in id: ClusterID) -> Membership

    /// False if the records show that others are still to be read.
    static func areWhole(_ records: some Collection<Self>) -> Bool
}

extension NodeRecord {
    package static func areWhole(_ records: some Collection<Self>) -> Bool { true }
}

/// Follows the members view of one cluster, for a node or an observer, which may not read the journal.
package final class ViewFollower<Record: NodeRecord>: MembershipFollower {
    private let id: ClusterID
    private let pool: ReaderPool
    private let reader: any LogReader
    private let events = CloudEventReader()
    private var position: Position
    /// By the key of their records.
    private var members: [[UInt8]: Record] = [:]
    private var hasSkippedRecords = false

    /// Reads up to the current end of the view.
    package init(_ feed: MemberFeed) async throws {
        let (id, log, pool) = (feed.id, feed.log, feed.readers)
        let place = TopicPartition(.members, try await log.partition(of: id) ?? 0)
        let range = try await log.range(of: place)
        self.id = id
        self.pool = pool
        position = Position(place, range.lowerBound)
        reader = try await pool.take()
        reader.assign(place, from: range.lowerBound)
        while position.offset < range.upperBound { try await read() }
    }

    deinit {
        reader.unassign(position.partition)
        pool.put(reader)
    }

    package var membership: Membership {
        Record.membership(of: members.values.sorted { $0.node < $1.node }, in: id)
    }

    package var isWhole: Bool { Record.areWhole(members.values) }

    /// Whether the cluster has records, but only of another kind.
    var isOfOtherKind: Bool { hasSkippedRecords && members.isEmpty }

    package func record(of node: NodeID) -> Record? { members[MemberKey.bytes(id, node)] }

    package func readOn() async throws {
        do {
            try await read()
        } catch let error as LogError where error.isTransient {
            try await Task.sleep(for: .seconds(1))
        }
    }

    /// Reads on until no record is missing, for at most that long.
    func readUntilWhole(within limit: Duration) async throws {
        let deadline = ContinuousClock.now + limit
        while !isWhole {
            guard .now < deadline else {
                throw ClientError.unavailable(
                    "the topic members has only a part of the list \(id); a manager has to fill it")
            }
            try await read(waitingUpTo: deadline - .now)
        }
    }

    private func read(waitingUpTo limit: Duration = .seconds(10)) async throws {
        for batch in try await reader.next(max: 1024, waitingUpTo: limit) {
            for index in batch.indices { try take(batch.record(at: index)) }
            position.offset = batch.next
        }
        try Task.checkCancellation()
    }

    private func take(_ record: LogRecord) throws(ClientError) {
        let key = record.key ?? []
        // Other clusters share the partition.
        guard MemberKey.node(of: key, in: id) != nil else { return }
        guard record.value != nil else {
            members[key] = nil
            return
        }
        do {
            guard let new = try Record.read(record, events) else {
                (members[key], hasSkippedRecords) = (nil, true)
                return
            }
            // The time comes first, because a restored log uses sequence numbers again.
            let known = members[key] ?? new
            if (new.at, new.sequence) >= (known.at, known.sequence) { members[key] = new }
        } catch {
            throw .unusable("the members of \(id) cannot be read by this version: \(error)")
        }
    }
}
