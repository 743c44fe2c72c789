internal import MusterLog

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
