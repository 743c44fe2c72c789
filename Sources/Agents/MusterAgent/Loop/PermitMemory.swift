internal import MusterModel
internal import MusterWire

/// Which permits of the node may the journal have lost (rule 7.14)?
///
/// The agent notes the permits of its node on its disk. It begins a new start whenever the log was replaced,
/// and reports the noted permits with that start. The manager decides whether they were lost.
struct PermitMemory: Sendable {
    private var noted: PermitSpan?

    init(_ memory: AgentMemory) { noted = memory.permits }

    /// Reports the noted permits before the announcement, so that no proof relies on the node in between.
    /// The report is repeated afterwards, because a backup may not know the node at all.
    func report(by identity: NodeIdentity, _ outbox: inout FactOutbox) {
        guard let noted else { return }
        var report = GroupsReport(observer: identity, groups: [])
        report.permits = noted
        let fact = Fact.groupObserved(report)
        outbox.removeUnsent { $0.fact == fact }
        outbox.add(fact, .permits)
        outbox.add(fact, .other)
    }

    /// Notes the permits in a record of the present start. The record of an earlier start must not replace
    /// them, because it may come from a backup.
    mutating func follow(_ record: MemberRecord, _ effects: inout AgentEffectBuffer) {
        if record.permits == noted { return }
        noted = record.permits
        effects.append(.note(token: effects.nextToken(), .permits(noted)))
    }
}
