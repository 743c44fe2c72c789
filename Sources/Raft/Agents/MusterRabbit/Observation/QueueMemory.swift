internal import MusterModel

/// What an agent remembers of the queues between two observations.
struct QueueMemory: Sendable {
    private var entries: [GroupID: Entry] = [:]
    /// What the queues could do when the broker last answered.
    var capabilities = RabbitOptions.capabilities(hasLearners: false, reconciles: false)

    private struct Entry {
        var name: QueueName
        var incarnation: GroupIncarnation?
        /// When each member last answered this leader.
        var answers: [NodeID: Duration] = [:]
        /// Since when the member does not run, although its broker does; nil if it runs.
        var stoppedSince: Duration?
        /// Since when the member has applied no entry; nil if it has applied one.
        var emptySince: Duration?
    }

    /// The last report about each member that does not lead, and when it was made.
    private var told: [GroupID: (state: ServerState, term: Term, at: Duration)] = [:]

    /// How often a member that does not lead is reported without a change. What its leader says about
    /// it is enough for every decision.
    private static let repetition = Duration.seconds(30)

    /// How long a member that has stopped is not reported. RabbitMQ stops the members of a queue before it
    /// deletes the queue, which would look like the loss of its majority. If a member has failed instead,
    /// its leader and RabbitMQ's own check notice that meanwhile.
    private static let deletion = Duration.seconds(5)

    /// A declaration without a fault takes less time than this.
    private static let declaration = Duration.seconds(10)

    /// The queues with a member on this broker.
    var groups: [GroupID] { entries.keys.sorted() }

    func name(of group: GroupID) -> QueueName? { entries[group]?.name }

    /// Whether the member did not run when it was last reported.
    func wasStopped(_ group: GroupID) -> Bool { told[group]?.state == .stopped }

    /// The queues whose member on this broker should have applied its first entry by now.
    func overdue(now: Duration) -> [QueueName] {
        entries.values.filter { now - ($0.emptySince ?? now) >= Self.declaration }.map(\.name)
    }

    /// Notes the queues of an observation. Nothing is kept of an earlier queue of the same name.
    mutating func note(_ queues: [BrokerSight.Queue], now: Duration) {
        var next: [GroupID: Entry] = [:]
        next.reserveCapacity(queues.count)
        for queue in queues {
            let group = queue.name.group
            var entry = entries[group] ?? Entry(name: queue.name)
            if entry.incarnation != queue.incarnation {
                entry = Entry(name: queue.name, incarnation: queue.incarnation)
                told[group] = nil
            }
            if let view = queue.view {
                for seat in view.members where seat.hasAnswered { entry.answers[seat.node] = now }
            } else {
                entry.answers = [:]
            }
            entry.stoppedSince = queue.state == .stopped ? entry.stoppedSince ?? now : nil
            entry.emptySince = queue.applied == LogIndex(0) ? entry.emptySince ?? now : nil
            next[group] = entry
        }
        entries = next
        told = told.filter { next[$0.key] != nil }
    }

    /// The report about a queue; nil if there is nothing new to say.
    mutating func report(
        _ queue: BrokerSight.Queue, _ disks: SortedMap<NodeID, StoreID>, own: NodeID,
        permitsChange: Bool, now: Duration
    ) -> GroupReport? {
        let group = queue.name.group
        let answers = entries[group]?.answers ?? [:]
        if let since = entries[group]?.stoppedSince, now - since < Self.deletion { return nil }
        guard let view = queue.view else {
            // A stopped member may have no leader that speaks for it, and an old report proves nothing.
            guard isNews(group, queue.state, queue.term, now) || queue.state == .stopped else {
                return nil
            }
            return GroupReport(
                group: group, state: queue.state, term: queue.term, leader: nil,
                applied: queue.applied, view: nil, incarnation: queue.incarnation)
        }
        told[group] = nil
        var report = GroupReport(
            group: group, state: .leader, term: view.term, leader: own, applied: queue.applied,
            view: view.seen(
                disks, own: own, permitsChange: permitsChange, now: now, answers: answers),
            replicas: queue.wanted, incarnation: queue.incarnation)
        report.isAtMost = queue.isAtMost
        return report
    }

    /// The reports about groups whose broker does not run.
    mutating func stopped(_ groups: [GroupID], now: Duration) -> [GroupReport] {
        groups.compactMap { group in
            guard isNews(group, .stopped, Term(0), now) else { return nil }
            return GroupReport(
                group: group, state: .stopped, term: Term(0), leader: nil, applied: nil, view: nil)
        }
    }

    private mutating func isNews(
        _ group: GroupID, _ state: ServerState, _ term: Term, _ now: Duration
    ) -> Bool {
        if let told = told[group], told.state == state, told.term == term,
            now - told.at < Self.repetition
        {
            return false
        }
        told[group] = (state, term, now)
        return true
    }
}

extension BrokerSight.View {
    /// The view as the manager gets it.
    ///
    /// - Parameter answers: when each member last answered, for those that have not done so now.
    func seen(
        _ disks: SortedMap<NodeID, StoreID>, own: NodeID, permitsChange: Bool, now: Duration,
        answers: [NodeID: Duration]
    ) -> LeaderView {
        LeaderView(
            confirmed: isConfirmed,
            changePermitted: isConfirmed && self.permitsChange && permitsChange,
            pending: !self.permitsChange, version: version, commit: commit, firstIndex: nil,
            members: members.map { seat in
                MemberView(
                    member: Member(node: seat.node, store: disks[seat.node], role: seat.role),
                    match: seat.match,
                    contactAge: seat.hasAnswered || seat.node == own
                        ? .zero : answers[seat.node].map { now - $0 })
            })
    }
}
