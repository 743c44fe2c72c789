import MusterList
import MusterListMessages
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
        let head: SchemaNode = [
            "$schema": "https://json-schema.org/draft/2020-12/schema", "title": .text(name),
        ]
        guard let list = builderForLists(shapes) else {
            let members = builder.node.described(builder.about + remark).members
            return .object(head.members + members.map(inOrderOfShortForm))
        }
        let forms: SchemaNode = ["type": "object", "anyOf": .list([builder.node, list.node])]
        let about =
            builder.about + remark
            + " The first form is that of a Raft cluster, the second that of a list of members."
        return .object(head.members + forms.described(about).members)
    }

    /// The short form of an event names its process right after its start, and its properties follow that order.
    private func inOrderOfShortForm(_ member: SchemaNode.Member) -> SchemaNode.Member {
        var (result, fields) = (member, member.value.members)
        guard topics[0] == .events, member.name == "properties",
            let start = fields.firstIndex(where: { $0.name == "start" })
        else { return member }
        // The address of a `nodeUp` is a field of both forms.
        let names = "\(shortName)" == "nodeUp" ? ["process"] : ["process", "address"]
        let mark = fields.filter { names.contains($0.name) }
        fields.removeAll { names.contains($0.name) }
        fields.insert(contentsOf: mark, at: start + 1)
        result.value = .object(fields)
        return result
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

    private func described<Message: WireObject>(_ type: Message.Type, _ shapes: SchemaShapes)
        -> SchemaBuilder
    {
        var builder = SchemaBuilder(shapes, onlyCase: shortName)
        var fields = Message.zero
        fields.visit(&builder)
        return builder
    }

    /// The description of the data that a manager writes for a list of members; nil if that has no form of its own.
    private func builderForLists(_ shapes: SchemaShapes) -> SchemaBuilder? {
        switch self {
        case .decision: described(ListRecord.self, shapes)
        case .member: described(ListMemberRecord.self, shapes)
        case .snapshot: described(StateSnapshot<MemberList>.self, shapes)
        default:
            topic == .commands && ListCommand.Action.cases.all.contains(shortName)
                ? described(ListCommandRecord.self, shapes) : nil
        }
    }

    /// The description of the message's data.
    private func builder(_ shapes: SchemaShapes) -> SchemaBuilder {
        switch self {
        case .journal: return described(JournalHeader.self, shapes)
        case .decision: return described(JournalRecord.self, shapes)
        case .member: return described(MemberRecord.self, shapes)
        case .snapshot: return described(Snapshot.self, shapes)
        case .checkpoint: return described(Checkpoint.self, shapes)
        case .manager: return described(ManagerRecord.self, shapes)
        case .probe: return described(ProbeRecord.self, shapes)
        case .forwarded: return described(ForwardedRecords.self, shapes)
        case .quarantined: return described(QuarantineRecord.self, shapes)
        default: break
        }
        guard let content = InputMessage.Content(zero: self, on: topics[0]) else {
            return described(CommandRecord.self, shapes)
        }
        var builder = SchemaBuilder(shapes)
        var message = InputMessage(.zero, content)
        message.visit(&builder)
        describeFieldsOfLists(in: content, &builder)
        if let short = ShortForm(of: content) {
            let names = short.fullMembers.map { "\($0)" }
            builder.makeOptional(
                names, unlessPresent: short.markOfRaft.map { "\($0)" },
                remark: "A Raft cluster also requires \(names.joined(separator: ", ")).")
        }
        return builder
    }

    /// Adds what only the short form of a message has.
    private func describeFieldsOfLists(
        in content: InputMessage.Content, _ builder: inout SchemaBuilder
    ) {
        var event = LifecycleEvent(.nodeUp, of: .zero)
        let aboutProcess: StaticString =
            "In a list of members: a name of its process that no other one has."
        switch content {
        case .heartbeat(var heartbeat): heartbeat.visitMarkInList(&builder)
        case .fact(.nodeUp):
            builder("process", &event.process, aboutProcess)
            event.visitStartInList(&builder)
        case .fact(.nodeLeaving), .fact(.synced), .fact(.syncFailed):
            builder("process", &event.process, aboutProcess)
            builder("address", &event.address.asAddress, "In a list of members: its address.")
        case .fact, .request, .report: break
        }
    }
}
