internal import MusterJournal
internal import MusterModel

/// Rule 3.2: has the manager read all facts and requests of a partition?
///
/// An open transaction of another client hides all later records of its Kafka partition, and a reader
/// cannot tell that from silence. So the log is asked where the records end, and they are awaited.
struct InputSight: Sendable {
    /// The ends that reading has not reached yet.
    private var awaited = SortedMap<TopicPartition, Offset>()
    private var question = Question.none

    private enum Question: Sendable {
        case none
        case asked
        /// The ends have come, and are awaited.
        case answered
        /// All records up to them were read at that monotonic time.
        case settled(Duration)
    }

    /// One answer serves the decisions of so long a time.
    private static let validity = Duration.seconds(1)

    /// Whether no record is known to be unread.
    var isClear: Bool { awaited.isEmpty }

    /// Whether the log was asked just now, and all its records were read.
    func isProved(now: Duration) -> Bool {
        if case .settled(let moment) = question { now - moment <= Self.validity } else { false }
    }

    /// - Returns: whether the log has to be asked; false if its answer is under way.
    mutating func ask() -> Bool {
        switch question {
        case .asked, .answered: return false
        case .none, .settled:
            question = .asked
            return true
        }
    }

    mutating func expect(_ ends: [(TopicPartition, Offset)], isAnswer: Bool) {
        for (place, end) in ends { awaited[place] = max(awaited[place] ?? end, end) }
        if isAnswer, case .asked = question { question = .answered }
    }

    /// Notes how far reading has come.
    ///
    /// - Returns: whether a wait has ended.
    mutating func advance(to positions: SortedMap<TopicPartition, Offset>, now: Duration) -> Bool {
        let wasWaiting = !isClear
        for (place, end) in awaited where positions[place] ?? end >= end { awaited[place] = nil }
        guard isClear else { return false }
        guard case .answered = question else { return wasWaiting }
        question = .settled(now)
        return true
    }
}

extension ManagerLoop {
    /// Whether these events have to wait until the log has said where the inputs end. A `cancel` or a hold
    /// that is stored must count before Muster takes a node out by itself.
    mutating func awaitsInputs(before events: [Event], _ index: Int) -> Bool {
        let partition = reader.clusters.span[index].partition
        guard settings.getsEnds, events.contains(where: \.beginsToTakeOut),
            owned[partition]?.sight.isProved(now: now) == false
        else { return false }
        if owned[partition]?.sight.ask() == true {
            effects.append(.askInputEnds(partition: partition))
        }
        return true
    }

    mutating func expectInputs(upTo ends: SortedMap<TopicPartition, Offset>, asked: Int32?) {
        for partition in owned.keys {
            let own = ends.filter { journalPartition(of: $0.key) == partition }
            owned[partition]?.sight.expect(
                own.map { ($0.key, $0.value) }, isAnswer: partition == asked)
            goOnIfInputsAreRead(of: partition)
        }
    }

    /// Evaluates the clusters of a partition again when the awaited inputs have been read.
    mutating func goOnIfInputsAreRead(of partition: Int32) {
        guard let positions = owned.look(partition, { $0.positions }),
            owned[partition]?.sight.advance(to: positions, now: now) == true
        else { return }
        for index in pipelines.indices where reader.clusters.span[index].partition == partition {
            pipelines[index].look = .everything
            touch(index)
        }
    }
}

extension Event {
    fileprivate var beginsToTakeOut: Bool {
        if case .change(.started(let change, _)) = self { change.kind.takesOut } else { false }
    }
}
