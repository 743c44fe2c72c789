internal import MusterModel

/// Rule 10.5: did each removal have a reason?
struct RemovalJudge {
    /// A manager may act on what it has read so long ago.
    private static let readingLag = Duration.seconds(1)

    let history: ClusterHistory

    func judge() throws(ListBreach) {
        for change in history.published.announcements where change.action == "removeMember" {
            let window = history.window(of: change)
            if isRequested(change.node, in: window) || isLeaving(change.node, in: window) {
                continue
            }
            let absences = history.absences(of: change.node).filter {
                $0.overlaps((window.lowerBound - Self.readingLag)...window.upperBound)
            }
            guard !absences.isEmpty else {
                throw history.breach(.removal, change, "the node is up and heard")
            }
            let delay = history.removalDelay(at: change.appended)
            let isOver = absences.contains {
                $0.lowerBound + delay <= min($0.upperBound + Self.readingLag, change.appended)
            }
            guard isOver else {
                throw history.breach(.removal, change, "the node was not down for \(delay)")
            }
            guard !isProtected(change.node, throughout: window) else {
                throw history.breach(.removal, change, "a hold or a pause is in force")
            }
        }
    }

    private func isRequested(_ node: String, in window: ClosedRange<Timestamp>) -> Bool {
        history.requests("remove", in: window).contains {
            $0.node == node && $0.outcome == .completed
        }
    }

    /// A start takes a leave back.
    private func isLeaving(_ node: String, in window: ClosedRange<Timestamp>) -> Bool {
        let signals = history[node].signals.filter { $0.kind == .up || $0.kind == .leaving }
        return signals.last { $0.at < window.lowerBound }?.kind == .leaving
            || signals.contains { $0.kind == .leaving && window.contains($0.at) }
    }

    private func isProtected(_ node: String, throughout window: ClosedRange<Timestamp>) -> Bool {
        let earliest = window.upperBound - SentRequest.claimLength
        return history.requests.contains { claim in
            guard claim.action == "pause" || claim.action == "hold" && claim.node == node,
                claim.outcome == .completed, earliest < claim.sent, claim.sent < window.lowerBound
            else { return false }
            let ending = claim.action == "pause" ? "resume" : "release"
            return !history.requests(ending, in: claim.sent...window.upperBound).contains {
                $0.node == claim.node
            }
        }
    }
}
