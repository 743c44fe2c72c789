package import MusterLog
package import MusterModel
package import MusterWire

extension InputReader {
    /// Reads a record of an input topic.
    package func read(_ record: LogRecord) throws(JSONReadError) -> Incoming {
        try read(
            record.position.partition.topic, key: record.key, headers: record.headers,
            value: record.value)
    }

    /// Reads a heartbeat or a report of a batch in the quickest way: these are most of the records.
    ///
    /// - Returns: nil for any other record, also if it is invalid. Then use `read`.
    package func signOfLife(_ batch: RecordBatch, _ index: Int) -> InputMessage? {
        guard batch.partition.topic == .heartbeats else { return nil }
        let view = batch[index]
        if let known = knownHeartbeat(view.value) {
            return InputMessage(known.cluster, .heartbeat(known.heartbeat))
        }
        return signOfLife(
            batch.plainHeaders(at: index), keyBytes: view.key?.count ?? 0, value: view.value)
    }

    /// Reads a record of a batch, without a copy.
    package func read(_ batch: RecordBatch, _ index: Int) throws(JSONReadError) -> Incoming {
        let view = batch[index]
        return try read(
            batch.partition.topic, keyBytes: view.key?.count ?? 0,
            headers: batch.eventHeaders(at: index), value: view.value)
    }
}

extension InputReader.Incoming {
    /// What a manager decides about; nil for evidence only.
    package func input(at position: Position, appended: Timestamp) -> Input? {
        guard let content = message.content.decided else { return nil }
        var input = Input(
            cluster: message.cluster, source: .record(position, appended: appended),
            content: content, correlation: correlation)
        if case .fact = content { input.digest = message.node.map(digest) }
        return input
    }

    /// FNV-1a of what makes the event unique. Journals contain it, so it never changes. With the node in it,
    /// two nodes may count their events from 1.
    private func digest(about node: NodeID) -> UInt64 {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        func mix(_ byte: UInt8) { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        for text in [event.source, event.id, event.type, node.text] {
            for byte in text.utf8 { mix(byte) }
            mix(0)
        }
        return hash
    }
}

extension InputMessage.Content {
    /// The part that leads to decisions; nil for evidence only.
    package var decided: Input.Content? {
        switch self {
        case .fact(let fact): .fact(fact)
        case .request(let request): .request(request)
        case .heartbeat, .report: nil
        }
    }
}
