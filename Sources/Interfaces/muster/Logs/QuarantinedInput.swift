import MusterCommandLine
import MusterLog
import MusterModel
import MusterReading
import MusterViews
import MusterWire

/// An input that could not be read.
struct QuarantinedInput: ResultObject {
    let record: QuarantineRecord
    let appended: Timestamp

    var id: String { "\(record.position)" }

    static let form = ResultForm<QuarantinedInput>([
        .init("id", "the input's position: TOPIC/PARTITION/OFFSET", title: "input") { $0.id },
        .init("quarantined", "the time of the quarantine") { $0.appended },
        .init("length", "number of bytes of the key, the headers and the value", title: "bytes") {
            Int(clamping: $0.record.length)
        },
        .init("pointer", "the place of the error in the value, as a JSON Pointer", title: "at") {
            $0.record.pointer
        },
        .init(
            "byteOffset", "the offset of the error in bytes, if the value is not JSON",
            title: "byte"
        ) {
            $0.record.byteOffset.map { Int(clamping: $0) }
        },
        .init("reason", "the error") { $0.record.reason },
        .init("sha256", "the hash of the value", .wide, title: "sha-256") { $0.record.sha256 },
    ])
}

extension QuarantinedInput {
    /// The inputs in quarantine, oldest first.
    ///
    /// - Parameter since: nil: all.
    static func all(in log: any EventLog, since: Timestamp? = nil) async throws
        -> [QuarantinedInput]
    {
        var found: [QuarantinedInput] = []
        let json = JSONReader()
        for partition in try await log.partitions(of: .quarantine) {
            try await log.read(TopicPartition(.quarantine, partition), since: since) { record in
                guard record.appended >= since ?? .zero,
                    let read = QuarantineRecord(stored: record.value, json)
                else { return }
                found.append(QuarantinedInput(record: read, appended: record.appended))
            }
        }
        return found.sorted { $0.appended < $1.appended }
    }

    /// The mistakes in the node's inputs of the last hour that could not be read; each reason once.
    ///
    /// - Parameter cluster: nil: any.
    static func mistakes(of node: NodeID, in cluster: ClusterID?, _ query: Query) async throws
        -> [PublisherMistake]
    {
        let recent: [QuarantinedInput]
        do {
            recent = try await all(in: query.log, since: query.now - .seconds(60 * 60))
        } catch LogError.permission {
            return []
        }
        let json = JSONReader()
        var reasons: Set<String> = []
        let newest = recent.reversed().filter {
            $0.isOf(node, in: cluster, json) && reasons.insert($0.record.reason).inserted
        }
        return newest.prefix(3).map { input in
            let place = input.record.pointer.map { $0.isEmpty ? "" : "at \($0): " } ?? ""
            return PublisherMistake(
                "unreadable", "\(place)\(input.record.reason) (\(Messages.moment(input.appended)))",
                "it has no effect; `muster quarantine show \(input.id)` shows it")
        }
    }

    /// Whether its data names that node, and no other cluster.
    private func isOf(_ node: NodeID, in cluster: ClusterID?, _ json: JSONReader) -> Bool {
        let isOwn = try? json.read(record.value ?? [], .input) { root throws(JSONReadError) in
            var event = try root.object()
            var data = try (event.member("data") ?? root).object()
            let named = try data.member("cluster")?.string()
            return try data.member("node")?.string() == node.text
                && (cluster == nil || named == nil || named == cluster?.text)
        }
        return isOwn ?? false
    }
}
