internal import MusterModel

/// A quorum queue that elects no leader, because most of its members have an empty log or do not exist.
struct EmptyQueue: Sendable {
    var cause: Cause
    var name: QueueName
    /// The size of its majority.
    var needed: Int
    /// The brokers of these members. Those that have the queue's record are first.
    var empty: [NodeID]

    enum Cause: Sendable {
        /// It has never had a leader.
        case halfDeclared
        /// It has never had a leader, and too few of its brokers have its record.
        case unshared
        /// It has had a leader.
        case halfDeleted
    }

    /// An element of the result of `empty_queues`.
    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(5)
        switch try fields[0].string() {
        case "half_declared": cause = .halfDeclared
        case "unshared": cause = .unshared
        default: cause = .halfDeleted
        }
        name = try QueueName(fields[1], fields[2])
        needed = Int(clamping: try fields[3].count())
        empty = try fields[4].nodes()
    }
}
