package import MusterModel

/// What has really happened in a cluster, and what Muster has published about it. The judges compare the two.
///
/// No judge sees when a decision was made. But it was made after the last *rest*, and before its record
/// appeared. A decision is right if it is right at some moment of this *window*. A window lasts about a
/// second, or as long as a fault keeps the managers from working.
package struct ClusterHistory: Sendable {
    /// A moment at which all events were on the log and decided, and all results were published.
    package struct Rest: Sendable {
        package var at: Timestamp
        /// What `members` said, by name.
        package var nodes: [String: PublishedNode]
    }

    package let plan: ClusterPlan
    package var processes: [ProcessHistory] = []
    package var disks: [DiskHistory] = []
    /// When each write of the service was made.
    package var writeTimes: [Timestamp] = []
    /// The writes that no manager could protect, as `SharedData` explains.
    package var unprotectedWrites: Set<Int> = []
    /// The copies that have replaced used data, each with the first record of its command.
    package var overwrites: [(disk: Int, command: PublishedCommand)] = []
    package var requests: [SentRequest] = []
    /// The times in which nobody reached the log.
    package var outages: [ClosedRange<Timestamp>] = []
    /// The times in which an append could land after those of another manager, or after its own repetition.
    package var overlaps: [ClosedRange<Timestamp>] = []

    package var published = PublishedList()
    package var rests: [Rest] = []
    /// The end of the history so far.
    package var end = Timestamp.zero

    /// Applies all judges to a finished run.
    package func judge() throws(ListBreach) {
        try VersionJudge.judgeCommands(published)
        try VersionJudge.judgeMembers(published)
        try VersionJudge.judgeProgress(of: self)
        try IdentityJudge(history: self).judge()
        try DataJudge(self).judge()
        try SilenceJudge(history: self).judge()
        try ConvergenceJudge(history: self).judge()
    }

    // MARK: Windows

    /// The last rest before that time; an empty one if there is none.
    func rest(before moment: Timestamp) -> Rest {
        rests.last { $0.at < moment } ?? Rest(at: .zero, nodes: [:])
    }

    /// The window of a record that was appended at that time.
    func window(endingAt moment: Timestamp) -> ClosedRange<Timestamp> {
        rest(before: moment).at...moment
    }

    func window(of command: PublishedCommand) -> ClosedRange<Timestamp> {
        window(endingAt: command.appended)
    }

    func window(of request: SentRequest) -> ClosedRange<Timestamp> {
        let first = rests.last { $0.at <= request.sent }?.at ?? .zero
        return first...(rests.first { $0.at > request.sent }?.at ?? end)
    }

    /// Whether the last takeover or outage is so long ago that no manager still puts off its checks.
    func isCalm(before moment: Timestamp) -> Bool {
        let recently = (moment - ClusterPlan.defaultLease * 2)...moment
        return !overlaps.contains(where: recently.overlaps)
            && !outages.contains(where: recently.overlaps)
    }

    // MARK: Processes

    /// What `members` said at the last rest.
    var nodes: [String: PublishedNode] { rests.last?.nodes ?? [:] }

    /// The members at the last rest, in their order.
    var members: [PublishedNode] {
        nodes.values.filter(\.isMember).sorted { $0.memberSince ?? 0 < $1.memberSince ?? 0 }
    }

    var running: [ProcessHistory] { processes.filter(\.isRunning) }

    func processes(of name: String) -> [ProcessHistory] { processes.filter { $0.name == name } }

    /// The process that a record is about: the last one before that time which fits its fields.
    package func holder(of record: PublishedNode, at moment: Timestamp) -> ProcessHistory? {
        processes.last {
            $0.name == record.node && $0.isAnnounced(before: moment) && $0.matches(record.holder)
        }
    }

    /// The process that had a name at the last rest.
    func holder(of name: String) -> ProcessHistory? {
        rests.last.flatMap { rest in rest.nodes[name].flatMap { holder(of: $0, at: rest.at) } }
    }

    /// The processes that can have had a name at some moment of a window.
    func possibleHolders(of name: String, in window: ClosedRange<Timestamp>) -> [ProcessHistory] {
        let record = rests.last { $0.at <= window.lowerBound }?.nodes[name]
        let first = record.flatMap { holder(of: $0, at: window.lowerBound) }?.number ?? 0
        return processes(of: name).filter { process in
            process.started <= window.upperBound
                && (process.number >= first || record?.rival.map(process.matches) == true)
        }
    }

    /// Whether two processes have run under a name at once, up to that time.
    func isContested(_ name: String, at moment: Timestamp) -> Bool {
        processes.count { $0.name == name && $0.hasTwin && $0.started < moment } > 1
    }

    // MARK: Requests

    func requests(_ actions: String..., in window: ClosedRange<Timestamp>) -> [SentRequest] {
        requests.filter { actions.contains($0.action) && window.contains($0.sent) }
    }

    func wasAsked(_ actions: String..., about name: String) -> Bool {
        requests.contains { actions.contains($0.action) && $0.node == name }
    }

    /// Whether a person has ordered or approved a removal.
    func isRequested(_ removal: PublishedCommand) -> Bool {
        let window = window(of: removal)
        return requests.contains { request in
            guard request.node == removal.node, request.outcome == .completed else { return false }
            if ["remove", "approve"].contains(request.action) {
                return window.contains(request.sent)
            }
            return request.action == "replace" && !request.discardsData
                && request.sent <= removal.appended
        }
    }

    /// The shortest delay that may have applied up to that time.
    func removalDelay(at moment: Timestamp) -> Duration {
        requests("configure", in: .zero...moment).isEmpty
            ? ClusterPlan.defaultRemovalDelay : plan.removalDelay
    }

    // MARK: Breaches

    func breach(_ promise: ListBreach.Promise, _ command: PublishedCommand, _ text: String)
        -> ListBreach
    {
        breach(promise, at: command.appended, "\(command.meaning): \(text)")
    }

    func breach(_ promise: ListBreach.Promise, at moment: Timestamp, _ text: String) -> ListBreach {
        let time = (moment - ListStage.dawn).milliseconds
        return ListBreach(promise, "in \(plan.name) at \(time) ms, \(text)")
    }
}
