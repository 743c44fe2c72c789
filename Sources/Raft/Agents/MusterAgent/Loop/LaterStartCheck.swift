internal import MusterModel
internal import MusterWire

/// The manager knows a later start of this store. Had that start ended when this process began?
/// (Rule 1.3.)
///
/// The counter of starts is on the disk. So either the disk was restored, for example from the
/// snapshot of a virtual machine, or the disk is an old copy of a disk that is still in use. In the
/// first case the later start has been silent since before this process began.
struct LaterStartCheck: Sendable {
    private let processStartedAt: Duration
    /// When a record of the node was last read.
    private var readAt: Duration
    /// The start that the manager suspects, since when by the log's clock, and when the agent read
    /// that.
    private var suspicion: (start: Incarnation, since: Timestamp, readAt: Duration)?

    enum Status: Sendable {
        case tooEarlyToTell
        case notDownYet
        case endedBeforeThisProcess
        case ranConcurrently
    }

    /// Outdated records are read first. A record counts as current when no record has followed for
    /// this time.
    private static let catchUpDelay: Duration = .seconds(1)

    init(now: Duration) { (processStartedAt, readAt) = (now, now) }

    mutating func noteRecord(_ record: MemberRecord, now: Duration) {
        readAt = now
        if record.isSuspect, suspicion?.since != record.livenessSince {
            suspicion = (record.start, record.livenessSince, now)
        }
    }

    /// - Parameter record: the newest record of the node.
    func status(accordingTo record: MemberRecord, now: Duration) -> Status {
        if now - readAt < Self.catchUpDelay { return .tooEarlyToTell }
        guard record.isDown else { return .notDownYet }
        guard let suspicion, suspicion.start == record.start else { return .endedBeforeThisProcess }
        // The suspicion follows the last heartbeat after one lease, and `down` after two more.
        let twoLeases = record.livenessSince - suspicion.since
        return suspicion.readAt - processStartedAt > twoLeases + Self.catchUpDelay
            ? .ranConcurrently : .endedBeforeThisProcess
    }
}
