package import MusterModel

extension MessageType {
    /// All types in the order of the topics.
    package static let all: [MessageType] =
        Fact.cases.values.map { MessageType($0) } + [heartbeat, probe, forwarded]
        + Request.Action.cases.values.map { MessageType($0) } + [journal, decision]
        + Command.Action.cases.values.map { MessageType($0) }
        + [member, snapshot, checkpoint, manager, quarantined]

    private static let names = JSONWords<Self>(
        (all + OldRequestType.allCases.map(\.messageType)).map { ($0.name, $0) })

    /// The type with this name; nil if there is none.
    package init?(name: String) {
        guard let type = Self.names.value(of: name) else { return nil }
        self = type
    }

    init(_ fact: Fact) { self.init(name: "\(fact.kind)", topic: .events) }
    init(_ request: Request.Action) { self.init(name: "\(request.kind)", topic: .requests) }
    init(_ command: Command.Action) {
        self.init(name: "muster.\(command.name).v1", topic: .commands)
    }

    /// The topics of the messages.
    package var topics: [Topic] { self == .groupObserved ? [.events, .heartbeats] : [topic] }
}
