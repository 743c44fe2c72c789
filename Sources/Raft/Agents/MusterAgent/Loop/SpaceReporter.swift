package import MusterModel

/// Regularly reports the space of the disk, and the sizes of the groups that the node leads (rule
/// 8.8). The manager decides which changes are large enough to record.
package struct SpaceReporter: Sendable {
    private let interval: Duration
    private var nextReportAt: Duration = .zero

    /// With the default interval of observations, this gives one report per minute.
    private static let observationsPerReport = 30
    /// This number of sizes fits into one input even with the longest group names.
    private static let sizesPerFactMax = 100

    package init(observationInterval: Duration) {
        interval = observationInterval * Self.observationsPerReport
    }

    /// A new report replaces the unsent reports about space in the outbox.
    package mutating func reportIfDue(
        _ observation: NodeObservation, by identity: NodeIdentity, now: Duration,
        _ outbox: inout FactOutbox
    ) {
        guard now >= nextReportAt, observation.space != nil || !observation.sizes.isEmpty else {
            return
        }
        nextReportAt = now + interval
        outbox.removeUnsent { $0.kind == .space }
        let led = Set(observation.groups.filter { $0.state == .leader }.map(\.group))
        var rest = observation.sizes.filter { led.contains($0.group) }[...]
        var report = GroupsReport(observer: identity, groups: [])
        report.space = observation.space
        repeat {
            report.sizes = Array(rest.prefix(Self.sizesPerFactMax))
            rest = rest.dropFirst(Self.sizesPerFactMax)
            outbox.add(.groupObserved(report), .space)
            report.space = nil
        } while !rest.isEmpty
    }
}
