internal import MusterModel
internal import MusterWire

/// When are the node's settings published? The announcement has the first ones.
///
/// The observed settings are compared with the members view, so a lost message is repeated. Each change is
/// a record of the journal, so a hook whose values never rest is slowed down.
struct SettingsReporter: Sendable {
    private var lastPublishedAt: Duration?

    private static let intervalMin = Duration.seconds(10)

    mutating func reportIfChanged(
        _ seen: NodeObservation, after record: MemberRecord, by identity: NodeIdentity,
        now: Duration, _ outbox: inout FactOutbox
    ) {
        guard let settings = seen.settings?.limited, settings != record.settings,
            !outbox.contains(.settings),
            lastPublishedAt.map({ now - $0 >= Self.intervalMin }) ?? true
        else { return }
        lastPublishedAt = now
        var report = GroupsReport(observer: identity, groups: [])
        report.settings = settings
        outbox.add(.groupObserved(report), .settings)
    }
}
