import Dispatch
import MusterRuntime
package import MusterValues
import Synchronization

/// The contents of a log in memory. Several `MemoryLog` objects can share it; each represents one
/// process.
///
/// It offers everything that `EventLog` guarantees except durability. It keeps all records, so the
/// offset of a record is its index.
package final class MemoryStore: Sendable {
    let state: Mutex<State>
    /// The queue on which completions run, one after another in the order of the appends.
    let completions = DispatchQueue(label: "muster.memory-log")
    private let clock: @Sendable () -> Timestamp

    struct State {
        var topics: [TopicSettings] = []
        var partitions: [TopicPartition: [LogRecord]] = [:]
        /// The bells of the readers.
        var bells: [ObjectIdentifier: Mailbox<Void>] = [:]
        var members: [Member] = []
        var memberNext = 0
    }

    struct Member {
        let id: Int
        let group: String
        let name: String
        let stream: AsyncStream<Set<Int32>>.Continuation
        var last: Set<Int32>?
    }

    /// Creates an empty store. `clock` provides the append times. A time before that of the
    /// previous record is replaced by that time.
    package init(clock: @escaping @Sendable () -> Timestamp) {
        self.clock = clock
        state = Mutex(State())
    }

    /// Creates a store with these topics, and with records that keep their append times.
    package convenience init(_ topics: [TopicSettings], with records: [TopicPartition: [LogRecord]])
        throws(LogError)
    {
        self.init { .zero }
        try create(topics, url: "memory:")
        state.withLock { $0.partitions.merge(records) { $1 } }
    }

    func append(_ record: NewRecord, url: String) -> Result<Appended, LogError> {
        if record.bytes > NewRecord.storedBytesMax {
            return .failure(
                .tooLarge(log: url, bytes: record.bytes, limit: NewRecord.storedBytesMax))
        }
        let now = clock()
        return state.withLock { state in
            guard let appended = state.partitions[record.partition]?.append(record, now: now) else {
                return .failure(.topicMissing(log: url, record.partition))
            }
            for bell in state.bells.values { bell.send(()) }
            return .success(appended)
        }
    }

    func create(_ topics: [TopicSettings], url: String) throws(LogError) {
        try state.withLock { state throws(LogError) in
            try topics.check(against: state.topics, url: url)
            for wanted in topics {
                state.topics.removeAll { $0.topic == wanted.topic }
                state.topics.append(wanted)
                for index in 0..<wanted.partitions {
                    let place = TopicPartition(wanted.topic, index)
                    if state.partitions[place] == nil { state.partitions[place] = [] }
                }
            }
            state.topics.sort { $0.topic < $1.topic }
            state.share()
        }
    }

    /// Adds a member to a group. The members of a group share all journal partitions evenly, in the
    /// order of their names.
    ///
    /// - Returns: the number of the member, for `leave`.
    func join(
        group: String, name: String, _ stream: AsyncStream<Set<Int32>>.Continuation
    ) -> Int {
        state.withLock { state in
            state.memberNext += 1
            state.members.append(
                Member(id: state.memberNext, group: group, name: name, stream: stream))
            state.share()
            return state.memberNext
        }
    }

    func leave(_ id: Int) {
        state.withLock { state in
            state.members.removeAll { $0.id == id }
            state.share()
        }
    }
}

extension MemoryStore.State {
    /// Sends new partitions to every member whose partitions have changed.
    fileprivate mutating func share() {
        let journal = topics.first { $0.topic == .journal }?.partitions ?? 0
        for index in members.indices {
            let member = members[index]
            let names = members.filter { $0.group == member.group }.map(\.name)
            let owned = PartitionShare.share(of: member.name, among: names, partitions: journal)
            if owned == member.last { continue }
            members[index].last = owned
            member.stream.yield(owned)
        }
    }
}

/// A partition.
extension [LogRecord] {
    var range: Range<Offset> { .zero..<Offset(UInt64(count)) }

    fileprivate mutating func append(_ record: NewRecord, now: Timestamp) -> Appended {
        let place = Appended(
            offset: range.upperBound, appended: Swift.max(now, last?.appended ?? now))
        append(LogRecord(record, place))
        return place
    }
}
