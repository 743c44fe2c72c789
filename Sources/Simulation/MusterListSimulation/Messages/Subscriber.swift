internal import MusterLog
internal import MusterModel
internal import MusterWire

/// Reads the topics `commands` and `members` as plain JSON, as a service in any language does.
struct Subscriber {
    /// By cluster.
    private(set) var lists: [String: PublishedList] = [:]
    /// A tombstone has only the key of the node's earlier records.
    private var ownersOfKeys: [[UInt8]?: (cluster: String, node: String)] = [:]
    private let json = JSONReader()

    mutating func read(_ record: LogRecord) throws {
        let topic = record.position.partition.topic
        guard topic == .commands || topic == .members else { return }
        guard let value = record.value else {
            if let (cluster, node) = ownersOfKeys[record.key] {
                lists[cluster]?.forgotten.insert(node)
            }
            return
        }
        let (cluster, command, node) = try json.read(value, .input) {
            document throws(JSONReadError) in
            var data = try document.object()
            return (
                try data.required("cluster").string(),
                topic == .commands ? try PublishedCommand(&data, appended: record.appended) : nil,
                topic == .members ? try PublishedNode(&data, appended: record.appended) : nil
            )
        }
        if let command { lists[cluster, default: PublishedList()].commands.append(command) }
        if let node {
            lists[cluster, default: PublishedList()].nodeRecords.append(node)
            lists[cluster]?.forgotten.remove(node.node)
            ownersOfKeys[record.key] = (cluster, node.node)
        }
    }
}
