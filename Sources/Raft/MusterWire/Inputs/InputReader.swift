package import MusterModel

/// Reads the records of the input topics. What it rejects goes to quarantine.
///
/// Use one reader per thread for all records.
package final class InputReader {
    private let events = CloudEventReader()
    private var heartbeats = KnownHeartbeats()

    package init() {}

    /// An input with its CloudEvents attributes.
    package struct Incoming: Hashable, Sendable {
        package var message: InputMessage
        package var event: CloudEvent
        /// Why a Raft cluster refuses the message; nil if it does not.
        package var objectionOfRaft: RaftObjection?

        /// The correlation of everything that follows from this input. It defaults to the id.
        package var correlation: String { event.correlation ?? event.id }
    }

    /// Reads a record. Only the data determines the cluster.
    ///
    /// - Parameters:
    ///   - keyBytes: the size of the record's key.
    ///   - value: nil is a tombstone.
    package func read(
        _ topic: Topic, keyBytes: Int, headers: EventHeaders, value: UnsafeRawBufferPointer?
    ) throws(JSONReadError) -> Incoming {
        func read(_ strictness: JSONStrictness) throws(JSONReadError) -> Incoming {
            try events.read(keyBytes: keyBytes, headers: headers, value: value, as: strictness) {
                event, data throws(JSONReadError) in
                try Self.incoming(event, data, on: topic)
            }
        }
        // `signOfLife` has tried this for heartbeats and reports. An error is found again below.
        if topic != .heartbeats, let incoming = try? read(.common) { return incoming }
        let incoming = try read(.input)
        if let value { heartbeats.note(incoming.message, of: RegistryFrame.document(in: value)) }
        return incoming
    }

    /// The same for arrays.
    package func read(
        _ topic: Topic, key: [UInt8]?, headers: [Header], value: [UInt8]?
    ) throws(JSONReadError) -> Incoming {
        try value.borrow { value throws(JSONReadError) in
            try read(
                topic, keyBytes: key?.count ?? 0, headers: EventHeaders(headers), value: value)
        }
    }

    /// Reads the `cause.event` of a decision.
    package func read(_ topic: Topic, causeEvent: [UInt8]) throws(JSONReadError) -> Incoming {
        try events.json.read(causeEvent, .journaled) { root throws(JSONReadError) in
            let event = try CloudEvent(reading: root)
            return try CloudEvent.withData(of: root) { data throws(JSONReadError) in
                try Self.incoming(event, data, on: topic)
            }
        }
    }

    /// Reads the data of an event.
    package static func incoming(
        _ event: CloudEvent, _ data: JSONValue, on topic: Topic
    ) throws(JSONReadError) -> Incoming {
        guard let type = MessageType(name: event.type), type.topics.contains(topic) else {
            throw wrongType(event, on: topic)
        }
        let message = try InputMessage(type, on: topic, reading: data)
        return Incoming(
            message: message, event: event,
            objectionOfRaft: try ShortForm.objection(
                to: message, data: data, isStructured: event.mode == .structured))
    }

    @inline(never)
    private static func wrongType(_ event: CloudEvent, on topic: Topic) -> JSONReadError {
        let name = JSONExcerpt.quoted(event.type)
        let sentence: String
        if let type = MessageType(name: event.type) {
            let wanted = type.topics.map(\.name).joined(separator: " or ")
            sentence =
                "events of the type \(name) belong on the topic \(wanted), not on \(topic.name)"
        } else {
            sentence = "the type \(name) is none of Muster's\(hint(event.type))"
        }
        return JSONReadError(
            sentence: sentence, pointer: event.mode == .structured ? "/type" : "")
    }

    /// A hint if the name has another version, or neither prefix nor version.
    private static func hint(_ name: String) -> String {
        for type in MessageType.all {
            if name.utf8.starts(with: "muster.\(type.shortName).v".utf8) {
                return " in that version; this manager reads \(type.name)"
            }
            if NameOrder.areEqual(name, type.shortName) { return "; write \(type.name)" }
        }
        return ""
    }
}

// The fast path for heartbeats and reports, which are most of the records.
extension InputReader {
    /// The heartbeat of a value, if the same bytes were read recently; nil otherwise.
    ///
    /// The headers are not needed: they only contain the identity and the time of the event, which
    /// do not matter for a heartbeat. Unpacking them would take most of the time.
    package func knownHeartbeat(_ value: UnsafeRawBufferPointer?) -> KnownHeartbeat? {
        value.flatMap { heartbeats.find(RegistryFrame.document(in: $0)) }
    }

    /// Reads a heartbeat or a report in its usual form.
    ///
    /// - Returns: nil for any other record, also if it is invalid. Then use `read`.
    package func signOfLife(
        _ headers: PlainHeaders, keyBytes: Int, value: UnsafeRawBufferPointer?
    ) -> InputMessage? {
        guard let value, let type = headers.signOfLife(further: keyBytes + value.count) else {
            return nil
        }
        let document = RegistryFrame.document(in: value)
        // `read` reports the error.
        let message = try? events.json.read(document, .common) { root throws(JSONReadError) in
            try InputMessage(type, on: .heartbeats, reading: root)
        }
        if let message { heartbeats.note(message, of: document) }
        return message
    }
}
