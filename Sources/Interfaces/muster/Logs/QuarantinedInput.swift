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
    /// - Parameters:
    ///   - since: nil: all.
    ///   - newest: how many of each partition at most.
    static func all(in log: any EventLog, since: Timestamp? = nil, newest: UInt64 = .max)
        async throws
        -> [QuarantinedInput]
    {
        var found: [QuarantinedInput] = []
        let json = JSONReader()
        for (place, kept) in try await log.ranges(of: [.quarantine]) where !kept.isEmpty {
            guard let first = try await log.offset(of: place, since: since ?? .zero) else {
                continue
            }
            let end = kept.upperBound
            let start = max(first, Offset(end.value - min(end.value, newest)))
            try await log.read(place, in: min(start, end)..<end) { record in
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
            PublisherMistake(
                "unreadable", "\(input.mistake) (\(Messages.moment(input.appended)))",
                "it has no effect; `muster quarantine show \(input.id)` shows it")
        }
    }

    /// The error with its place.
    var mistake: String {
        (record.pointer.map { $0.isEmpty ? "" : "at \($0): " } ?? "") + record.reason
    }

    /// The cluster that its data names, or else its key; nil if neither does.
    func cluster(_ json: JSONReader) -> ClusterID? {
        let name =
            field("cluster", json) ?? record.key.flatMap { String(validating: $0, as: UTF8.self) }
        // The input may be in quarantine for that very name.
        return name.flatMap { try? ClusterID($0) }
    }

    /// Whether its data names that node, and no other cluster.
    private func isOf(_ node: NodeID, in cluster: ClusterID?, _ json: JSONReader) -> Bool {
        let named = field("cluster", json)
        return field("node", json) == node.text
            && (cluster == nil || named == nil || named == cluster?.text)
    }

    /// A text in its data; nil if that cannot be read.
    private func field(_ name: StaticString, _ json: JSONReader) -> String? {
        // Many inputs are here because they are no JSON.
        try? json.read(record.value ?? [], .input) { root throws(JSONReadError) in
            var event = try root.object()
            var data = try (event.member("data") ?? root).object()
            return try data.member(name)?.string()
        }
    }
}
