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
        message.content.decided.map {
            Input(
                cluster: message.cluster, source: .record(position, appended: appended),
                content: $0, correlation: correlation)
        }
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
