package import MusterLog
internal import MusterModel

/// An event, a heartbeat or a request, written as the manual describes it and without Muster's encoders.
package struct ListInput {
    /// A JSON value. Texts need no escapes.
    package enum Value {
        case text(String)
        case number(Int)
        case flag(Bool)
        case duration(Duration)
        case list([Value])
        case object([String: Value])

        var json: String {
            switch self {
            case .text(let text): "\"\(text)\""
            case .number(let number): "\(number)"
            case .flag(let flag): "\(flag)"
            case .duration(let duration): "\"\(duration.milliseconds)\""
            case .list(let values): "[" + values.map(\.json).joined(separator: ",") + "]"
            case .object(let fields):
                "{"
                    + fields.sorted { $0.key < $1.key }.map { "\"\($0.key)\":\($0.value.json)" }
                    .joined(separator: ",") + "}"
            }
        }
    }

    package let cluster: String
    /// The NAME in the type `muster.NAME.v1`.
    let name: String
    let id: String
    private let topic: Topic
    private let data: String

    /// A lifecycle event or a heartbeat.
    package init(
        event name: String, of node: String, in cluster: String, id: String,
        _ fields: [String: Value] = [:]
    ) {
        self.init(
            name, on: name == "heartbeat" ? .heartbeats : .events, cluster, id,
            fields.merging(["node": .text(node)]) { $1 })
    }

    /// A request such as `remove`, which is valid for a minute.
    package init(request action: String, in cluster: String, id: String, _ fields: [String: Value])
    {
        var name = action
        if case .object(let policy)? = fields["policy"],
            ["membership", "liveness", "sync"].contains(where: { policy[$0] != nil })
        {
            name = "memberList"
        }
        let common: [String: Value] = [
            "request": .text(id), "principal": .text("operator"), "reason": .text("simulated"),
            "validFor": .duration(.seconds(60)),
        ]
        self.init(name + "Requested", on: .requests, cluster, id, common.merging(fields) { $1 })
    }

    private init(
        _ name: String, on topic: Topic, _ cluster: String, _ id: String, _ fields: [String: Value]
    ) {
        (self.name, self.topic, self.cluster, self.id) = (name, topic, cluster, id)
        data = Value.object(fields.merging(["cluster": .text(cluster)]) { $1 }).json
    }

    /// The CloudEvent in binary mode.
    package func record(in partition: Int32) -> NewRecord {
        let attributes = [
            ("specversion", "1.0"), ("type", "muster.\(name).v1"), ("source", "/\(cluster)"),
            ("id", id),
        ]
        return NewRecord(
            TopicPartition(topic, partition), key: Array(cluster.utf8),
            headers: attributes.map { Header(name: Array("ce_\($0)".utf8), value: Array($1.utf8)) },
            value: Array(data.utf8))
    }
}

extension ListInput: CustomStringConvertible {
    package var description: String { "\(name) \(id) \(data)" }
}
