internal import MusterModel

/// What RabbitMQ calls a group. Refusals use these words, and `--risk-group` accepts them.
struct GroupKind: Hashable, Sendable {
    let words: String

    static let metadataStore = GroupKind(words: "metadata store")
    static let streamCoordinator = GroupKind(words: "stream coordinator")
    static let mqttTracker = GroupKind(words: "MQTT client tracker")
    static let quorumQueue = GroupKind(words: "quorum queue")
    static let stream = GroupKind(words: "stream")
    static let classicQueue = GroupKind(words: "classic queue")
    /// A classic queue that does not survive a restart of its broker.
    static let nonDurableQueue = GroupKind(words: "non-durable queue")
    /// A durable classic queue that has messages which a restart drops. Only the check tells it apart.
    static let transientMessageQueue = GroupKind(words: "transient-message queue")
    /// Has `RetainedMessages`.
    static let mqttStore = GroupKind(words: "MQTT retainer")

    var storage: ProtectedGroups.Storage {
        self == .nonDurableQueue || self == .transientMessageQueue ? .memory : .disk
    }

    /// A protected group of this kind.
    ///
    /// - Parameters:
    ///   - name: nil for a group that RabbitMQ needs for itself, of which there is only one.
    ///   - copies: those that have reached a position of the group.
    ///   - needed: nil: a majority.
    func group(
        _ name: QueueName?, copies: [NodeID], behind: [NodeID] = [], needed: UInt32? = nil
    ) -> ProtectedGroups {
        var group = ProtectedGroups(
            name?.group.text ?? words, copies: copies, behind: behind, needed: needed)
        (group.kind, group.storage, group.belongsToEngine) = (words, storage, name == nil)
        group.isProved = true
        return group
    }
}

extension GroupKind {
    /// The kind as `BrokerModule` writes it. One that a later release adds keeps RabbitMQ's name.
    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        switch try term.string() {
        case "metadata": self = .metadataStore
        case "coordinator": self = .streamCoordinator
        case "mqtt": self = .mqttTracker
        case "quorum": self = .quorumQueue
        case "stream": self = .stream
        case "durable": self = .classicQueue
        case "transient": self = .nonDurableQueue
        case "volatile": self = .transientMessageQueue
        case let other: self.init(words: other)
        }
    }
}
