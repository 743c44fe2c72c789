internal import MusterModel
internal import MusterWire

/// Which permits may the journal have lost (rule 7.14)? The manager decides whether it has.
///
/// | what happens to the log | what the agent reports |
/// |---|---|
/// | It is restored, so the agent begins a new start. | all permits that it has noted on its disk, because the agents of their nodes may have missed them |
/// | An older copy is put back, which the agent may not notice. | the permits of its own node: regularly, after a failed append, and when they vanish |
struct PermitMemory: Sendable {
    /// The permits on the disk.
    private var noted: [KnownPermit]
    /// The permits in the members view.
    private var seen = SortedMap<NodeID, [KnownPermit]>()
    private var nextRepetition = Duration.zero

    private static let repeatInterval = Duration.seconds(5)
    /// So many fit into one input, even with the longest names.
    private static let permitsPerReportMax = 32

    init(_ memory: AgentMemory) { noted = memory.permits }

    /// Reports the noted permits before the announcement, so that no proof relies on their nodes in between.
    /// A backup may not know this node at all, so its own permits are repeated after the announcement.
    func reportAtStart(by identity: NodeIdentity, _ outbox: inout FactOutbox) {
        report(noted, by: identity, as: .permits, &outbox)
        report(ownPermits(identity), by: identity, as: .other, &outbox)
    }

    mutating func repeatIfDue(by identity: NodeIdentity, now: Duration, _ outbox: inout FactOutbox)
    {
        if now < nextRepetition { return }
        nextRepetition = now + Self.repeatInterval
        report(ownPermits(identity), by: identity, as: .permits, &outbox)
    }

    mutating func noteFailedAppend() { nextRepetition = .zero }

    mutating func see(_ record: MemberRecord) {
        seen[record.node] = record.permits.isEmpty ? nil : record.permits
    }

    /// Notes the permits of the members view on the disk. The view must have the present start, because
    /// an earlier view may come from a backup.
    mutating func noteChanges(
        by identity: NodeIdentity, _ outbox: inout FactOutbox, _ effects: inout AgentEffectBuffer
    ) {
        let current = Array(seen.values.joined())
        if current == noted { return }
        let vanished = ownPermits(identity).filter { !current.contains($0) }
        report(vanished, by: identity, as: .permits, &outbox)
        noted = current
        effects.append(.note(token: effects.nextToken(), .permits(noted)))
    }

    private func ownPermits(_ identity: NodeIdentity) -> [KnownPermit] {
        noted.filter { $0.node == identity.node }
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
