internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterWire

/// The records of the input topics, each read once, and how many decisions had been accepted
/// before.
struct InputBook {
    struct Entry {
        /// How many decisions had been accepted when it was written.
        let head: Int
        let isReadable: Bool
        /// What is to be decided; nil if it is unreadable or belongs to another cluster.
        let input: Input?
    }

    static let topics: [Topic] = [.events, .requests]

    private var entries = SortedMap<TopicPartition, [Entry]>()
    /// The commands with a reported result.
    private(set) var answered: Set<CommandID> = []
    private let reader = InputReader()

    var places: [TopicPartition] { entries.keys }

    subscript(place: TopicPartition) -> [Entry] { entries[place] ?? [] }

    /// The record at that position; nil if there is none, or if it is not an input topic.
    subscript(position: Position) -> Entry? {
        let all = self[position.partition]
        return position.offset.value < all.count ? all[Int(position.offset.value)] : nil
    }

    /// The content of a record of an input topic; nil if it cannot be read.
    func content(of record: LogRecord) -> InputMessage.Content? { read(record)?.message.content }

    private func read(_ record: LogRecord) -> InputReader.Incoming? {
        // Unreadable records belong in quarantine, which is checked later.
        try? reader.read(
            record.position.partition.topic, key: record.key, headers: record.headers,
            value: record.value)
    }

    mutating func note(_ record: LogRecord, cluster: ClusterID, head: Int) {
        let place = record.position.partition
        guard Self.topics.contains(place.topic) else { return }
        let read = read(record)
        let message = read?.message
        let content = message?.cluster == cluster ? message?.content.decided : nil
        if case .fact(let fact) = content, let report = fact.outcome {
            answered.insert(report.command)
        }
        let source = Input.Source.record(record.position, appended: record.appended)
        let input = content.map {
            Input(
                cluster: cluster, source: source, content: $0, correlation: read?.correlation ?? "")
        }
        let entry = Entry(head: head, isReadable: read != nil, input: input)
        entries.update(place, default: []) { $0.append(entry) }
    }
}

extension Fact {
    /// The result of a command, as reported by its executor.
    fileprivate var outcome: CommandReport? {
        switch self {
        case .commandSucceeded(let report), .commandFailed(let report, _),
            .commandOutcomeUnknown(let report):
            report
        default: nil
        }
    }
}
