internal import MusterChain
package import MusterLog
internal import MusterModel
internal import MusterWire

/// The part of an audit that needs no state: it parses records. Use one for each thread.
package struct AuditParser {
    /// A readable record of an input topic.
    package struct TopicInput: Sendable {
        let input: Input
        /// As a decision would contain it.
        let event: [UInt8]
    }

    /// A readable record of the journal.
    package struct Decisions: Sendable {
        let record: ParsedRecord<AnyCluster>
        let all: [RecordedDecision]
    }

    private let messages = InputReader()
    private let json = JSONReader()

    package init() {}

    /// An audit decides each input again, and shows no state to people.
    static var decoding: Decoding {
        var decoding = Decoding()
        (decoding.withEvents, decoding.isForPeople) = (true, false)
        return decoding
    }

    /// Nil for a record that is no input.
    package func input(_ batch: RecordBatch, _ index: Int) -> TopicInput? {
        let view = batch[index]
        let position = Position(batch.partition, view.offset)
        // Unreadable inputs are in quarantine and lead to no decision.
        guard let incoming = try? messages.read(batch, index),
            let input = incoming.input(at: position, appended: view.appended)
        else { return nil }
        let event = view.value.map { incoming.event.structuredForm(value: $0) } ?? []
        return TopicInput(input: input, event: event)
    }

    /// Nil for a record without readable decisions.
    package func decisions(_ view: RecordView) -> Decisions? {
        guard let value = view.value, let envelope = JournalEnvelope(of: value),
            let record = ParsedRecord<AnyCluster>(value, envelope, json, Self.decoding)
        else { return nil }
        return Decisions(
            record: record, all: record.decisions.map { RecordedDecision($0, messages) })
    }
}

/// A decision with the input that it contains.
struct RecordedDecision: Sendable {
    let decision: AnyDecision
    /// In the form that views read.
    let described: Decision
    /// Nil if the cause is no input. A success without a value: the message is only evidence.
    private(set) var input: Result<Input?, JSONReadError>?
    /// Where the log has that input.
    private(set) var inputPosition: Position?

    init(_ decision: AnyDecision, _ messages: InputReader) {
        self.decision = decision
        described = decision.described
        guard case .input(let position, let appended, let event) = described.cause else { return }
        inputPosition = position
        input = Result { () throws(JSONReadError) in
            try messages.read(position.partition.topic, causeEvent: event)
                .input(at: position, appended: appended)
        }
    }
}
