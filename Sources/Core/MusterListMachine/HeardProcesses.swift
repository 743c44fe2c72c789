import MusterList
import MusterValues

/// The last heartbeat of each process that has used a name.
///
/// Whose heartbeat it is follows from the state of the list each time. That state can go back if a decision is not
/// written, and a `nodeUp` can be read after the heartbeats of its process.
struct HeardProcesses: Sendable {
    private var all: [(mark: ProcessMark, at: Timestamp)] = []

    private static let countMax = 4

    /// - Parameter node: nil if the list does not know it.
    mutating func note(_ mark: ProcessMark, at time: Timestamp, of node: ListedNode?) {
        if let place = all.firstIndex(where: { $0.mark == mark }) {
            return all[place].at = max(all[place].at, time)
        }
        if all.count == Self.countMax {
            // However many other processes there are, the holder of the name stays heard.
            let own = node.flatMap(lastOfHolder)?.mark
            all.sort { $0.at < $1.at }
            all.remove(at: all[0].mark == own ? 1 : 0)
        }
        all.append((mark, time))
    }

    /// The last heartbeat of the present process of the node.
    func lastOfHolder(_ node: ListedNode) -> (mark: ProcessMark, at: Timestamp)? {
        last { mark, time in
            let isBeforeRival = node.rival.map { time < $0.place.time } ?? false
            return isBeforeRival ? mark.counts(for: node.profile.mark) : node.isMeant(by: mark)
        }
    }

    func lastOfRival(_ node: ListedNode) -> Timestamp? {
        last { mark, _ in node.rival?.isMeant(by: mark, beside: node.profile.mark) == true }?.at
    }

    private func last(where isMeant: (ProcessMark, Timestamp) -> Bool)
        -> (mark: ProcessMark, at: Timestamp)?
    {
        all.filter { isMeant($0.mark, $0.at) }.max { $0.at < $1.at }
    }
}
