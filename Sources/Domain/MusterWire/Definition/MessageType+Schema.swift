internal import MusterModel

extension MessageType {
    /// The documents that follow from the messages, with the names of their files: a schema for
    /// each message, and the types that they share.
    package static var schemas: [(name: String, text: String)] {
        let shapes = SchemaShapes()
        let messages = all.map { type in
            (name: "\(type.name).json", text: type.schema(shapes).printed)
        }
        return messages + [(name: "types.json", text: shapes.document.printed)]
    }

    /// The first sentence of the description.
    package var summary: String {
        let about = builder(SchemaShapes()).about
        guard let end = about.firstRange(of: ". ") else { return about }
        return about[..<end.lowerBound] + "."
    }

    func schema(_ shapes: SchemaShapes) -> SchemaNode {
        let builder = builder(shapes)
        guard case .object(let members) = builder.node.described(builder.about + remark) else {
            preconditionFailure("\(name) is no object")
        }
        let head: [SchemaNode.Member] = [
            .init(name: "$schema", value: "https://json-schema.org/draft/2020-12/schema"),
            .init(name: "title", value: .text(name)),
        ]
        return .object(head + members)
    }

    /// What applies to all messages of a topic.
    private var remark: String {
        switch topics[0] {
        case .requests:
            " (The type is in the past tense, as usual for CloudEvents: the event is that somebody asked. The request may be refused.)"
        case .commands:
            " The owner of the journal partition publishes the commands of every accepted decision, at least once and always with the same id."
        case .events, .heartbeats, .journal, .members, .snapshots, .quarantine: ""
        }
    }

    /// The description of the message's data.
    private func builder(_ shapes: SchemaShapes) -> SchemaBuilder {
        func described<Message: WireObject>(_ type: Message.Type) -> SchemaBuilder {
            var builder = SchemaBuilder(shapes, onlyCase: shortName)
            var fields = Message.zero
            fields.visit(&builder)
            return builder
        }
        switch self {
        case .journal: return described(JournalHeader.self)
        case .decision: return described(JournalRecord.self)
        case .member: return described(MemberRecord.self)
        case .snapshot: return described(Snapshot.self)
        case .checkpoint: return described(Checkpoint.self)
        case .manager: return described(ManagerRecord.self)
        case .quarantined: return described(QuarantineRecord.self)
        default: break
        }
        guard let content = InputMessage.Content(zero: self, on: topics[0]) else {
            return described(CommandRecord.self)
        }
        var builder = SchemaBuilder(shapes)
        var message = InputMessage(.zero, content)
        message.visit(&builder)
        if let short = ShortForm(of: content) { builder.allow(short) }
        return builder
    }
}
