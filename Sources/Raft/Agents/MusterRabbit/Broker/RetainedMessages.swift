internal import MusterModel

/// The retained MQTT messages of one virtual host on one broker. No other broker has them.
struct RetainedMessages: Hashable, Sendable {
    private let host: String

    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) { host = try term.string() }

    /// The name contains the broker, so that the messages of another broker do not pass for a copy.
    func protected(on broker: NodeID) -> ProtectedGroups {
        let name = QueueName(host: host, queue: "retained-\(broker)")
        return GroupKind.mqttStore.group(name, copies: [broker], needed: 1)
    }
}
