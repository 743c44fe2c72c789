import MusterListMessages
import MusterLog
import MusterModel
import MusterReading
import MusterWire

/// What a service reads about its cluster. That needs no right to read the journal.
struct PublishedRecords {
    let log: any EventLog
    let cluster: ClusterID

    /// The record of a node.
    struct Node {
        let record: MemberRecord
        /// The same with the fields that only a list has; nil in a Raft cluster.
        let listed: ListMemberRecord?
    }

    /// Oldest first.
    func commands() async throws -> [CommandRecord] {
        let reader = CloudEventReader()
        var found: [CommandRecord] = []
        try await read(.commands) { stored in
            // Agents skip an unreadable record too.
            let record = try? CommandRecord(
                headers: stored.headers, value: stored.value, reader: reader)
            if let record, record.cluster == cluster { found.append(record) }
        }
        return found
    }

    /// The newest record of each node. The members of a list come first, in their order.
    func members() async throws -> [Node] {
        let reader = CloudEventReader()
        var newest: [NodeID: Node] = [:]
        try await read(.members) { stored in
            guard let node = MemberKey.node(of: stored.key ?? [], in: cluster) else { return }
            if stored.value == nil { newest[node] = nil }
            // Agents skip an unreadable record too.
            guard
                let record = try? MemberRecord(
                    headers: stored.headers, value: stored.value, reader: reader)
            else { return }
            if record.sequence >= newest[node]?.record.sequence ?? record.sequence {
                // The same bytes were just read.
                let listed = try? ListMemberRecord.read(
                    headers: stored.headers, value: stored.value, reader: reader)
                newest[node] = Node(record: record, listed: listed)
            }
        }
        return newest.values.sorted {
            ($0.record.memberSince?.value ?? .max, $0.record.node) < (
                $1.record.memberSince?.value ?? .max, $1.record.node
            )
        }
    }

    private func read(_ topic: Topic, _ body: (LogRecord) -> Void) async throws {
        let partition = try await Publisher(log).partition(topic, of: cluster)
        try await log.readInPlace(partition, since: nil) { batch, index in
            // Other clusters share the partition.
            if batch[index].mayContain(cluster.text) || batch[index].value == nil {
                body(batch.record(at: index))
            }
        }
    }
}
