internal import MusterLog
internal import MusterModel
internal import MusterWire

/// Follows the members view of one cluster, for a node or an observer, which may not read the journal.
final class ViewFollower: MembershipFollower {
    private let id: ClusterID
    private let pool: ReaderPool
    private let reader: any LogReader
    private let events = CloudEventReader()
    private var position: Position
    /// By the key of their records.
    private var members: [[UInt8]: MemberRecord] = [:]

    /// Reads up to the current end of the view.
    init(_ id: ClusterID, _ log: any EventLog, _ pool: ReaderPool) async throws {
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

    var membership: Membership { Membership(members.values.sorted { $0.node < $1.node }, id) }

    func record(of node: NodeID) -> MemberRecord? { members[MemberRecord.key(id, node)] }

    func readOn() async throws {
        do {
            try await read()
        } catch let error as LogError where error.isTransient {
            try await Task.sleep(for: .seconds(1))
        }
    }

    private func read() async throws {
        for batch in try await reader.next(max: 1024, waitingUpTo: .seconds(10)) {
            for index in batch.indices { try take(batch.record(at: index)) }
            position.offset = batch.next
        }
        try Task.checkCancellation()
    }

    private func take(_ record: LogRecord) throws(ClientError) {
        let key = record.key ?? []
        // Other clusters share the partition.
        guard MemberRecord.node(ofKey: key, in: id) != nil else { return }
        guard record.value != nil else {
            members[key] = nil
            return
        }
        do {
            let new = try MemberRecord(headers: record.headers, value: record.value, reader: events)
            // The time comes first, because a restored log uses sequence numbers again.
            let known = members[key] ?? new
            if (new.at, new.sequence) >= (known.at, known.sequence) { members[key] = new }
        } catch {
            throw .unusable("the members of \(id) cannot be read by this version: \(error)")
        }
    }
}
