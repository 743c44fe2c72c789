package import MusterFormat
package import MusterLog
package import MusterValues

/// What a follower makes of a record of the topic `members`.
package protocol NodeRecord: Sendable {
    /// The node that it describes, as programs see it.
    var shown: Membership.Node { get }
    /// The time of the decision that it follows.
    var at: Timestamp { get }
    /// The number of that decision.
    var sequence: SequenceNumber { get }

    /// Nil for a record of another kind of cluster.
    static func read(_ stored: LogRecord, _ events: CloudEventReader) throws(JSONReadError) -> Self?

    /// - Parameters:
    ///   - records: by name.
    ///   - nodes: what they show, in the same order.
    static func membership(of records: [Self], _ nodes: [Membership.Node], in id: ClusterID)
        -> Membership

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
    private var members: NodeRecords<Record>
    private var hasSkippedRecords = false
    /// How the keys of this cluster begin. Other clusters share the partition.
    private let keyPrefix: [UInt8]

    /// More records are quicker to read in their order than by their keys.
    private static var lookedUpMax: Int { 4096 }

    /// Reads up to the current end of the view.
    package init(_ feed: MemberFeed) async throws {
        let (id, log, pool) = (feed.id, feed.log, feed.readers)
        let place = TopicPartition(.members, try await log.partition(of: id) ?? 0)
        let range = try await log.range(of: place)
        let keyPrefix = MemberKey.bytes(id, NodeID(unchecked: ""))
        let own = try await log.records(
            of: place, keyPrefix: String(decoding: keyPrefix, as: UTF8.self), max: Self.lookedUpMax)
        self.id = id
        self.pool = pool
        self.keyPrefix = keyPrefix
        members = NodeRecords(of: id)
        position = Position(place, own == nil ? range.lowerBound : range.upperBound)
        reader = try await pool.take()
        reader.assign(place, from: position.offset)
        for record in own ?? [] { try take(record) }
        while position.offset < range.upperBound { try await read() }
    }

    deinit {
        reader.unassign(position.partition)
        pool.put(reader)
    }

    package var membership: Membership { members.current().membership }

    package var isWhole: Bool { members.current().isWhole }

    /// Whether the cluster has records, but only of another kind.
    var isOfOtherKind: Bool { hasSkippedRecords && membership.nodes.isEmpty }

    package func record(of node: NodeID) -> Record? { members[node] }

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
            for index in batch.indices where batch[index].key?.starts(with: keyPrefix) == true {
                try take(batch.record(at: index))
            }
            position.offset = batch.next
        }
        try Task.checkCancellation()
    }

    private func take(_ record: LogRecord) throws(ClientError) {
        guard let node = MemberKey.node(of: record.key ?? [], in: id) else { return }
        if record.value == nil { return members.remove(node) }
        do {
            guard let new = try Record.read(record, events) else {
                hasSkippedRecords = true
                return members.remove(node)
            }
            members.take(new, of: node)
        } catch {
            throw .unusable("the members of \(id) cannot be read by this version: \(error)")
        }
    }
}
