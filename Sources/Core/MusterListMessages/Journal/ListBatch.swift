package import MusterFormat
package import MusterList
package import MusterValues

/// A journal record of format 2: the decisions of one manager about one list, in order.
///
/// ```json
/// {"cluster":"web","seq":"5","previous":"…","decision":{"format":"2","last":"6","manager":{…},"entries":[
///     {"seq":"5","at":"…","cause":{…},"events":[…]},
///     {"seq":"6","at":"…","cause":{…},"events":[…]}]}}
/// ```
///
/// One hash, one append and one acknowledgement serve all its decisions.
package struct ListBatch: Sendable {
    private var last = SequenceNumber.zero
    private var manager = ManagerIdentity.zero
    private var entries: [Entry] = []

    /// One decision, with its number.
    fileprivate struct Entry: Sendable {
        var sequence = SequenceNumber.zero
        var decision = ListDecision(at: .zero, cause: .timer(.periodic), manager: .zero, events: [])
    }

    /// The JSON of one decision. `record` puts such entries together.
    package static func entry(_ decision: ListDecision, number: SequenceNumber) -> [UInt8] {
        Entry(sequence: number, decision: decision).json()
    }

    /// The bytes of a record. They are the same in every process.
    ///
    /// - Parameter entries: the entries from `envelope.sequence` to `envelope.last`, separated by commas.
    package static func record(
        _ envelope: JournalEnvelope, by manager: ManagerIdentity, entries: [UInt8]
    )
        -> [UInt8]
    {
        var bytes = envelope.prefix
        bytes.reserveCapacity(bytes.count + entries.count + 256)
        bytes += #"{"format":"2","last":"\#(envelope.last)","manager":"#.utf8
        bytes += manager.json()
        bytes += #","entries":["#.utf8
        bytes += entries
        bytes += "]}}".utf8
        return bytes
    }

    /// Reads the decisions of a record.
    ///
    /// - Parameter withEvents: whether to read the bytes of each `cause.event`. The fold does not need them.
    package static func decisions(
        in value: UnsafeRawBufferPointer, _ envelope: JournalEnvelope, _ json: JSONReader,
        withEvents: Bool
    ) throws(DecisionError) -> [ListDecision] {
        do {
            let batch = try ListRecord(value, reader: json).batch
            try batch.checkNumbers(envelope)
            return batch.decisions(withEventsFrom: withEvents ? value : nil)
        } catch {
            throw DecisionError(error, in: value, json)
        }
    }

    private func checkNumbers(_ envelope: JournalEnvelope) throws(JSONReadError) {
        var expected = envelope.sequence
        for entry in entries {
            guard entry.sequence == expected else {
                throw JSONReadError(
                    sentence: "decision \(entry.sequence) stands where \(expected) belongs")
            }
            expected = expected.next
        }
        guard entries.last?.sequence == envelope.last, last == envelope.last else {
            throw JSONReadError(sentence: "its entries do not end with decision \(envelope.last)")
        }
    }

    private func decisions(withEventsFrom value: UnsafeRawBufferPointer?) -> [ListDecision] {
        var decisions = entries.map(\.decision)
        for place in decisions.indices { decisions[place].manager = manager }
        guard let value else { return decisions }
        let ranges = JSONReader.ranges(
            of: "/cause/event", inEachOf: "/decision/entries", count: entries.count, in: value)
        for (place, range) in ranges.enumerated() {
            guard case .input(let position, let appended, _) = decisions[place].cause else {
                continue
            }
            decisions[place].cause = .input(
                position, appended: appended, event: [UInt8](value[range]))
        }
        return decisions
    }
}

extension ListBatch: WireObject {
    package static let shape = SchemaShape(
        "listBatch", "Format 2: the decisions about a list of members.")
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field.constant("format", "2", "The version of the format.")
        try field(
            "last", &last,
            "The number of the last decision. It stands directly after format, and the next record continues with the number after it."
        )
        try field("manager", &manager, "The manager that has made the decisions.")
        try field("entries", &entries, "The decisions, in order.")
    }
}

extension ListBatch.Entry: WireObject {
    fileprivate static var zero: Self { Self() }

    fileprivate mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("seq", &sequence, "The number of the decision.")
        try field("at", &decision.at, "Its time; never before the previous one.")
        try field("cause", &decision.cause, "The cause.")
        try field(
            "considered", &decision.considered.nexts, default: .zero,
            "For each input partition whose position changed otherwise than by the cause, the offset after the last considered input."
        )
        try field(
            "evidence", &decision.evidence, default: .zero,
            "What the manager knew besides the state.")
        try field(
            "digest", &decision.digest,
            "A hash of the source, id, type and node of a lifecycle event. Its repetitions have no effect."
        )
        try field(
            "statement", &decision.statement,
            "What that event says about a process. The list remembers it, because the nodeUp of that process may be read later."
        )
        try field("principal", &decision.principal, "Who asked for it; absent if nobody did.")
        try field(
            "correlation", &decision.correlation, default: "", "The correlation of the input.")
        try field("events", &decision.events, "The changes of the state, in order.")
    }
}

extension ListEvidence: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("heartbeat", &heartbeat, "The time of the node's last heartbeat.")
        try field(
            "marked", &isMarked, default: false,
            "Whether its heartbeats say something about their process.")
        try field("rivalHeartbeat", &rivalHeartbeat, "The time of its rival's last heartbeat.")
        try field("gap", &gap, "The newest time in which the node could not have been heard.")
        try field("provedUntil", &provedUntil, "The log is proved to have worked until then.")
        try field("readUpTo", &readUpTo, "The newest heartbeat that the manager had read.")
        try field("clock", &clock, "The time of the log when the manager read the request.")
    }
}

extension ListCheck: WireUnion {
    package static let tag: StaticString? = "subject"
    package static let cases = JSONWords<Self>(cases: [
        .periodic, .node(.zero), .removal(.zero), .blindness(nil), .announcements(.zero),
    ])

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .periodic:
            field.kind(
                "periodic", "Expired claims, and nodes that are gone.")
        case .node(var node):
            try field.kind("node", &node, "The heartbeats and the join of a node.")
            field.set(&self, to: .node(node))
        case .removal(var node):
            try field.kind("removal", &node, "A member that is down or wants to leave.")
            field.set(&self, to: .removal(node))
        case .blindness(var why):
            field.kind("sight", "Whether the manager may be missing heartbeats.")
            try field("blind", &why, "Why it may; absent if it is not.")
            field.set(&self, to: .blindness(why))
        case .announcements(var version):
            field.kind(
                "announcements", "The additions and removals that the manager has published.")
            try field("version", &version, "The version of the last one.")
            field.set(&self, to: .announcements(version))
        }
    }
}
