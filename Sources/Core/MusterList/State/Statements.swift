package import MusterValues

/// Where and when the log has taken an event.
package struct LogPlace: Hashable, Sendable {
    package var partition: Int32
    package var offset: Offset
    package var time: Timestamp

    package init(partition: Int32, offset: Offset = .zero, time: Timestamp) {
        self.partition = partition
        self.offset = offset
        self.time = time
    }

    /// - Parameter decided: the time of the decision. It limits the time of an event whose clock is far ahead.
    package init(_ position: Position, appended: Timestamp, decided: Timestamp) {
        self.init(
            partition: position.partition.partition, offset: position.offset,
            time: min(appended, decided))
    }

    /// Whether this event is older than one that was read before it. Within a partition, the order of reading
    /// is right even if the log's clock was set back.
    func isOlder(than read: LogPlace?) -> Bool {
        read.map { partition != $0.partition && time < $0.time } ?? false
    }

    /// Whether the log shows that this event has come after the other one, even within a millisecond.
    func follows(_ other: LogPlace) -> Bool {
        time > other.time
            || time == other.time && partition == other.partition && offset > other.offset
    }
}

/// An event that says how a process is: down, leaving, ready or not ready.
///
/// A list remembers it even if it has no effect, because the `nodeUp` of that process may be read later.
package struct Statement: Hashable, Sendable {
    package var node: NodeID
    package var kind: LifecycleEvent.Kind
    package var mark: ProcessMark

    package init(node: NodeID, kind: LifecycleEvent.Kind, mark: ProcessMark) {
        self.node = node
        self.kind = kind
        self.mark = mark
    }

    /// Nil for other events.
    package init?(_ event: LifecycleEvent) {
        switch event.kind {
        case .nodeDown, .nodeLeaving, .nodeReady, .nodeUnready:
            self.init(node: event.node, kind: event.kind, mark: event.mark)
        case .nodeUp, .synced, .syncFailed: return nil
        }
    }

    var isEnd: Bool { kind == .nodeDown || kind == .nodeLeaving }

    /// Whether both answer the same question about the same process.
    func competes(with other: Statement) -> Bool {
        (kind == other.kind || !isEnd && !other.isEnd) && mark.relation(to: other.mark) == .same
    }
}

/// The last statements about one node, in the order in which they were read.
package struct Statements: Hashable, Sendable {
    /// A statement with its place.
    package struct Entry: Hashable, Sendable {
        package var statement: Statement
        package var place: LogPlace

        package init(_ statement: Statement, at place: LogPlace) {
            self.statement = statement
            self.place = place
        }
    }

    package var all: [Entry] = []

    private static let countMax = 6

    package init() {}

    /// Whether a later answer to the same question was read first.
    func overrule(_ statement: Statement, at place: LogPlace) -> Bool {
        all.contains { $0.statement.competes(with: statement) && place.isOlder(than: $0.place) }
    }

    mutating func note(_ statement: Statement, at place: LogPlace) {
        if overrule(statement, at: place) { return }
        all.removeAll {
            $0.statement.competes(with: statement) && $0.statement.mark == statement.mark
        }
        all = all.suffix(Self.countMax - 1) + [Entry(statement, at: place)]
    }
}
