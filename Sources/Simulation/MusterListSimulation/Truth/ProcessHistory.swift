package import MusterModel

/// What has really happened to one start of a node.
package struct ProcessHistory: Sendable {
    /// What an event on the log says about the process.
    package enum Signal: Sendable { case up, down, leaving, ready, unready }

    /// Its place among the processes of the cluster, in the order of their starts.
    package var number: Int
    package var name: String
    package var address: String
    package var disk: Int
    /// The number of this start on its disk.
    let start: Int
    package var started: Timestamp
    package var ended: Timestamp?
    /// Whether another process has run under its name at the same time.
    package var hasTwin = false
    package var isLeaving = false
    /// Whether it has said `blank: false`.
    var hasStatedData = false

    /// The events that have reached the log, without repetitions and those that were planted as late.
    package var signals: [(at: Timestamp, kind: Signal)] = []
    package var heartbeats: [Timestamp] = []
    /// The times in which it ran, and its heartbeats were lost.
    package var mutes: [ClosedRange<Timestamp>] = []
    /// Each copy that it has finished, with the lineage of the data.
    package var finishedCopies: [(at: Timestamp, lineage: Int)] = []

    var isRunning: Bool { ended == nil }
    var store: String { Self.store(ofDisk: disk) }
    package var id: String { "p\(number)" }

    /// When its `nodeUp` has reached the log.
    var announced: Timestamp? { signals.first?.at }

    static func store(ofDisk disk: Int) -> String {
        let digits = String(disk + 1, radix: 16)
        return String(repeating: "0", count: 32 - digits.count) + digits
    }

    func isAnnounced(before moment: Timestamp) -> Bool { announced ?? moment < moment }

    func runs(at moment: Timestamp) -> Bool { started < moment && moment <= ended ?? moment }

    /// The last of these signals before that time.
    func last(of kinds: Signal..., before moment: Timestamp) -> (at: Timestamp, kind: Signal)? {
        signals.last { $0.at < moment && kinds.contains($0.kind) }
    }

    /// Whether nothing up to that time has made it look dead, or made it give up its name.
    func isUndisturbed(until moment: Timestamp) -> Bool {
        runs(at: moment) && !mutes.contains { $0.lowerBound < moment }
            && last(of: .down, .leaving, before: moment) == nil
    }

    /// Whether no field contradicts this process.
    func matches(_ named: NamedProcess) -> Bool {
        named.start ?? start == start && named.address ?? address == address
            && (named.process == nil || named.process == id)
            && (named.store == nil || named.store == store)
    }
}
