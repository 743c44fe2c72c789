internal import MusterLog
internal import MusterModel

/// Future events, sorted by simulated time. Events of the same time keep their order.
struct WorldQueue {
    /// The next event is the last one, so that new events are usually inserted near the end.
    private var events: [(at: Timestamp, event: WorldEvent)] = []

    mutating func add(_ event: WorldEvent, at moment: Timestamp) {
        var (low, high) = (0, events.count)
        while low < high {
            let middle = (low + high) / 2
            if events[middle].at > moment { low = middle + 1 } else { high = middle }
        }
        events.insert((moment, event), at: low)
    }

    mutating func next() -> (at: Timestamp, event: WorldEvent)? { events.popLast() }
}

enum WorldEvent {
    case manager(Int)
    case beginManager(Int)
    case assign(Int, Set<Int32>, division: Int)
    /// An agent handles its messages and its clock.
    case agent(Int)
    case beginAgent(Int)
    indirect case land(NewRecord, from: RecordSender = .nobody)
    case raft
    /// A copy or a change continues.
    indirect case work(Int, epoch: UInt64, UnfinishedWork)
    case fault
    indirect case over(WorldFault)
    case operators
    /// The turn of a `StoppingOperator`.
    case stopper(Int)
    /// The next turn of the people who use streams.
    case streamUser
    /// The next turn of the `Liars`.
    case lies
    case neighbour
    case wish
    indirect case planned(WorldFault)
    case policy
    case calm
    /// Checks whether everything has converged.
    case look
}

/// Who waits for the result of an append.
enum RecordSender {
    case nobody
    case manager(Int, epoch: UInt64, token: UInt64)
    case agent(Int, epoch: UInt64, token: UInt64)
}
