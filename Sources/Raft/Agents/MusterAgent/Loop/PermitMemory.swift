internal import MusterModel
internal import MusterRuntime
internal import MusterWire

/// Which permits may the journal have lost (rule 7.14)? The manager decides whether it has.
///
/// An agent may not notice that an older copy of the log is put back, and the agent of a permit's node may
/// be down. So every agent reports all permits of the cluster:
///
/// | when | what waits until the log has the report |
/// |---|---|
/// | at its start | the announcement |
/// | after a failed append, a new question about a stop, and the end of a permit | reports about groups, and the answer |
/// | every five seconds | nothing |
struct PermitMemory: Sendable {
    /// The permits that are on the disk, or on their way to it.
    private var noted: [KnownPermit]
    /// The permits of each node in the members view.
    private var seen = SortedMap<NodeID, [KnownPermit]>()
    /// The token of the newest note.
    private var lastNote: UInt64?
    private var hasLastNoteFailed = false
    private var nextRepetition = Duration.zero

    private static let repeatInterval = Duration.seconds(5)
    /// So many fit into one input, even with the longest names.
    private static let permitsPerReportMax = 32

    init(_ memory: AgentMemory) { noted = memory.permits }

    /// Reports the permits before anything of this agent on which a proof could rest.
    func reportFirst(by identity: NodeIdentity, _ outbox: inout FactOutbox) {
        report(noted, by: identity, as: .permits, &outbox)
    }

    /// Repeats the report, and a note that has failed. The first repetition follows the announcement,
    /// because a backup may not know this node at all.
    mutating func repeatIfDue(
        by identity: NodeIdentity, now: Duration, _ outbox: inout FactOutbox,
        _ effects: inout AgentEffectBuffer
    ) {
        if now < nextRepetition { return }
        nextRepetition = now + Self.repeatInterval
        report(noted, by: identity, as: .other, &outbox)
        if hasLastNoteFailed { writeNote(&effects) }
    }

    mutating func see(_ record: MemberRecord) {
        seen[record.node] = record.permits
    }

    /// Notes the permits of the members view on the disk. The view must have the present start, because
    /// an earlier view may come from a backup.
    ///
    /// A backup may also lack a node. Its permits stay noted until they expire or the node is announced,
    /// because the manager can record them only then.
    mutating func noteChanges(
        by identity: NodeIdentity, brokerTime: Timestamp?, _ outbox: inout FactOutbox,
        _ effects: inout AgentEffectBuffer
    ) {
        let ofUnknownNodes = noted.filter { seen[$0.node] == nil && $0.until > brokerTime ?? .zero }
        let current = Array(seen.values.joined()) + ofUnknownNodes
        if current == noted { return }
        report(noted.filter { !current.contains($0) }, by: identity, as: .permits, &outbox)
        noted = current
        writeNote(&effects)
    }

    mutating func finishNote(_ token: UInt64, failure: String?, _ effects: inout AgentEffectBuffer)
    {
        guard token == lastNote else { return }
        hasLastNoteFailed = failure != nil
        effects.logIfChanged(
            "permits", .error,
            failure.map { "the permits cannot be noted on the disk; the agent tries again: \($0)" }
                ?? "")
    }

    private mutating func writeNote(_ effects: inout AgentEffectBuffer) {
        let token = effects.nextToken()
        (lastNote, hasLastNoteFailed) = (token, false)
        effects.append(.note(token: token, .permits(noted)))
    }

    private func report(
        _ permits: [KnownPermit], by identity: NodeIdentity, as kind: FactOutbox.Kind,
        _ outbox: inout FactOutbox
    ) {
        for first in stride(from: 0, to: permits.count, by: Self.permitsPerReportMax) {
            var report = GroupsReport(observer: identity, groups: [])
            report.permits = Array(permits[first...].prefix(Self.permitsPerReportMax))
            let fact = Fact.groupObserved(report)
            if outbox.entries.contains(where: { $0.kind == kind && $0.fact == fact }) { continue }
            outbox.add(fact, kind)
        }
    }
}
