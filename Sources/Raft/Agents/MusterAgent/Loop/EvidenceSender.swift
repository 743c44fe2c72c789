package import MusterModel
internal import MusterWire

/// Sends heartbeats and reports about unchanged groups to the topic `heartbeats`.
///
/// Unlike a fact, such a message is never sent again, because the next message replaces it. A log
/// that does not answer causes no backlog: with 16 appends in flight the reports stop, and with 32
/// the heartbeats stop too.
package struct EvidenceSender: Sendable {
    private let cluster: ClusterID
    /// The appends in flight, by token. `mark` identifies a report for the `ReportRepeater`.
    private var inFlight = SortedMap<UInt64, (sentAt: Duration, mark: UInt64?)>()
    private var repeater: ReportRepeater

    private static let reportsInFlightMax = 16

    package init(cluster: ClusterID, boot: BootID) {
        self.cluster = cluster
        repeater = ReportRepeater(boot: boot)
    }

    package var hasRoomForHeartbeat: Bool { inFlight.count < 2 * Self.reportsInFlightMax }

    /// Whether the manager understands messages that state only a difference to an earlier message.
    var managerReadsDifferences: Bool { repeater.listener != nil }

    /// Takes `MemberRecord.listener`, which changes whenever a manager takes the cluster over.
    mutating func follow(listener: UInt64?) { repeater.follow(listener) }

    /// The caller must check `hasRoomForHeartbeat` first.
    package mutating func sendHeartbeat(
        _ heartbeat: Heartbeat, now: Duration, _ effects: inout AgentEffectBuffer
    ) {
        send(.heartbeat(heartbeat), mark: nil, now: now, &effects)
    }

    /// Drops the reports if too many appends are in flight.
    package mutating func sendReports(
        about groups: [GroupReport], by identity: NodeIdentity, now: Duration,
        _ effects: inout AgentEffectBuffer
    ) {
        guard inFlight.count < Self.reportsInFlightMax else { return }
        for report in repeater.reports(about: groups, by: identity, now: now) {
            send(.report(report), mark: report.mark, now: now, &effects)
        }
    }

    /// - Returns: when the message was sent; nil if the token belongs to no message of this sender.
    package mutating func finishAppend(_ token: UInt64, isAcknowledged: Bool) -> Duration? {
        guard let (sentAt, mark) = inFlight[token] else { return nil }
        inFlight[token] = nil
        if isAcknowledged, let mark { repeater.acknowledge(mark) }
        return sentAt
    }

    private mutating func send(
        _ content: InputMessage.Content, mark: UInt64?, now: Duration,
        _ effects: inout AgentEffectBuffer
    ) {
        let token = effects.nextToken()
        inFlight[token] = (now, mark)
        effects.append(.append(token: token, InputMessage(cluster, content), causation: nil))
    }
}
