internal import MusterModel
internal import MusterWire

/// What a process does if the cluster already knows a later start of its disk (rule 1.3).
///
/// The counter of starts is on the disk. So either the disk was set back, for example to the snapshot
/// of a virtual machine, or it is an old copy of a disk that is still in use. Only the other start can
/// tell which: it is silent since before this process began, or it is not.
struct LaterStart: Sendable {
    private let began: Duration
    /// When a record of the node was last read. Earlier records are read first, and are outdated.
    private var read: Duration
    /// The start that the cluster suspects, since when by the log's clock, and when that was read.
    private var suspicion: (start: Incarnation, since: Timestamp, read: Duration)?

    enum SignOfLife: Sendable {
        /// It is too early to tell.
        case open
        /// The cluster has not missed that start yet.
        case heard
        /// That start had ended when this process began.
        case ended
        /// That start has run beside this process.
        case overlapped
    }

    /// A record counts as the newest one when no other has followed for so long.
    private static let settling: Duration = .seconds(1)

    init(now: Duration) { (began, read) = (now, now) }

    /// Notes a record of the node.
    mutating func hear(_ record: MemberRecord, now: Duration) {
        read = now
        if record.isSuspect, suspicion?.since != record.livenessSince {
            suspicion = (record.start, record.livenessSince, now)
        }
    }

    /// - Parameter record: the last one that was read.
    func verdict(on record: MemberRecord, now: Duration) -> SignOfLife {
        if now - read < Self.settling { return .open }
        guard record.isDown else { return .heard }
        guard let suspicion, suspicion.start == record.start else { return .ended }
        // The suspicion follows the last heartbeat after one lease, and `down` after two more.
        let twoLeases = record.livenessSince - suspicion.since
        return suspicion.read - began > twoLeases + Self.settling ? .overlapped : .ended
    }
}
