internal import MusterModel

/// Rules 10.1 to 10.3 and 10.7: was the data really where Muster has relied on it?
struct DataJudge {
    private let history: ClusterHistory
    /// The contents that count as the data: those of founders and of adopted nodes.
    private var trusted: Set<Int> = []

    init(_ history: ClusterHistory) {
        self.history = history
        for change in history.published.announcements where founds(change) {
            trusted.formUnion(history[change.node].contents(in: history.window(of: change)))
        }
        for request in history.requests
        where request.action == "adopt" && request.outcome == .completed {
            trusted.formUnion(history[request.node].contents(in: history.window(of: request)))
        }
    }

    func judge() throws(ListBreach) {
        guard history.plan.hasData else { return }
        for command in history.published.distinctCommands {
            switch command.action {
            case "syncGroup": try judgeCopy(command)
            case "addMember": try judgeAddition(command)
            default: try judgeRemoval(command)
            }
        }
        for member in history.published.members
        where member.isSynced && history[member.node].isRunning
            && !hasData(member.node, in: history.end...history.end)
        {
            throw ListBreach(.dataFirst, "\(member.node) counts as synced, and lacks the data")
        }
    }

    private func judgeCopy(_ copy: PublishedCommand) throws(ListBreach) {
        let window = history.window(of: copy)
        guard hasData(copy.source ?? "", in: window) else {
            throw history.breach(.dataFirst, copy, "the source lacks the data")
        }
        let target = history[copy.node]
        let wasAdded = history.published.announcements.contains {
            $0.node == copy.node && history.window(of: $0).lowerBound <= copy.appended
        }
        if let own = target.ownContent, target.contents(in: window) == [own], !wasAdded,
            !isCopyRequested(for: copy.node, before: copy.appended)
        {
            throw history.breach(.dataFirst, copy, "nobody has given up the node's own data")
        }
    }

    private func judgeAddition(_ change: PublishedCommand) throws(ListBreach) {
        let window = history.window(of: change)
        let isAdopted = history.requests("adopt", in: window).contains {
            $0.node == change.node && $0.outcome == .completed
        }
        if isAdopted || founds(change) { return }
        let removal = history.published.announcements.last {
            $0.node == change.node && $0.version ?? 0 < change.version ?? 0
        }
        let outside = removal.map { history.window(of: $0).lowerBound } ?? .zero
        let hasCopied = history[change.node].finishedCopies.contains {
            outside <= $0.at && $0.at <= change.appended && trusted.contains($0.content)
        }
        guard hasCopied, hasData(change.node, in: window) else {
            throw history.breach(.dataFirst, change, "the node has no finished copy of the data")
        }
    }

    private func judgeRemoval(_ change: PublishedCommand) throws(ListBreach) {
        let window = history.window(of: change)
        let acceptsLoss = history.requests("remove", in: window).contains {
            $0.node == change.node && $0.acceptsLoss
        }
        guard !acceptsLoss, countsAsSynced(change.node, throughout: window) else { return }
        let others = history.published.announcedMembers(at: change.version ?? 0).keys
        guard others.contains(where: { hasData($0, in: window) && mayCountAsUp($0, in: window) })
        else {
            throw history.breach(.lastCopy, change, "no other member is up and has the data")
        }
    }

    /// Whether the node becomes the first member, or that of an empty list by request.
    private func founds(_ change: PublishedCommand) -> Bool {
        guard change.action == "addMember", let version = change.version else { return false }
        let isApproved = history.requests("approve", in: .zero...change.appended).contains {
            $0.node == change.node
        }
        return version == 1
            || history.published.announcedMembers(at: version - 1).isEmpty
                && (isApproved || isCopyRequested(for: change.node, before: change.appended))
    }

    private func isCopyRequested(for node: String, before end: Timestamp) -> Bool {
        history.requests("add", "retry", "replace", in: .zero...end).contains { $0.node == node }
    }

    /// Whether the node had the data at some moment.
    private func hasData(_ node: String, in window: ClosedRange<Timestamp>) -> Bool {
        !trusted.isDisjoint(with: history[node].contents(in: window))
    }

    /// A start and two kinds of request can end that, and the topic `members` may skip the change.
    private func countsAsSynced(_ node: String, throughout window: ClosedRange<Timestamp>) -> Bool {
        let before = history.published.nodeRecords.filter {
            $0.node == node && $0.appended <= window.lowerBound
        }
        return before.max { $0.seq < $1.seq }?.isSynced == true
            && !history[node].signals.contains { $0.kind == .up && window.contains($0.at) }
            && history.requests("adopt", "replace", in: window).isEmpty
    }

    /// No rule says how soon a manager notices silence, so only events show that it knew of an absence.
    private func mayCountAsUp(_ node: String, in window: ClosedRange<Timestamp>) -> Bool {
        history.plan.sendsHeartbeats
            || !history.absences(of: node).contains {
                $0.lowerBound < window.lowerBound && window.upperBound < $0.upperBound
            }
    }
}
