// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// The eight topics. A topic's name on the log is the installation's prefix, a dot and this name.
public enum Topic: UInt8, CaseIterable, Hashable, Comparable, Sendable {
    case events
    case heartbeats
    case requests
    case journal
    case commands
    case members
    case snapshots
    case quarantine

    /// The name without the prefix.
    public var name: String {
        switch self {
        case .events: "events"
        case .heartbeats: "heartbeats"
        case .requests: "requests"
        case .journal: "journal"
        case .commands: "commands"
        case .members: "members"
        case .snapshots: "snapshots"
        case .quarantine: "quarantine"
        }
    }

    /// Whether managers read it as input.
    public var isInput: Bool {
        switch self {
        case .events, .requests, .heartbeats: true
        case .journal, .commands, .members, .snapshots, .quarantine: false
        }
    }

    /// The topic with that name, without the prefix; nil when there is none.
    public init?(name: String) {
        guard let topic = Topic.allCases.first(where: { NameOrder.areEqual($0.name, name) }) else {
            return nil
        }
        self = topic
    }

    @inlinable public static func < (left: Self, right: Self) -> Bool {
        left.rawValue < right.rawValue
    }
}

/// One partition of one topic.
public struct TopicPartition: Hashable, Comparable, Sendable {
    public var topic: Topic
    public var partition: Int32

    @inlinable public init(_ topic: Topic, _ partition: Int32) {
        self.topic = topic
        self.partition = partition
    }

    @inlinable public static func < (left: Self, right: Self) -> Bool {
        left.topic == right.topic ? left.partition < right.partition : left.topic < right.topic
    }
}

extension TopicPartition: CustomStringConvertible {
    /// `events/2`.
    public var description: String { "\(topic.name)/\(partition)" }
}

/// The partition and offset of a record.
public struct Position: Hashable, Comparable, Sendable {
    public var partition: TopicPartition
    public var offset: Offset

    @inlinable public init(_ partition: TopicPartition, _ offset: Offset) {
        self.partition = partition
        self.offset = offset
    }

    @inlinable public static func < (left: Self, right: Self) -> Bool {
        left.partition == right.partition
            ? left.offset < right.offset : left.partition < right.partition
    }
}

extension Position: CustomStringConvertible {
    /// `events/2/41`.
    public var description: String { "\(partition)/\(offset)" }
}
