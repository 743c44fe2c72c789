/// A hold or a pause: its time, its author and the reason.
package struct Interval: Hashable, Sendable {
    package var since: Timestamp
    package var until: Timestamp
    package var principal: Principal
    package var reason: String

    package init(since: Timestamp, until: Timestamp, principal: Principal, reason: String) {
        self.since = since
        self.until = until
        self.principal = principal
        self.reason = reason
    }

    /// The default length of a hold or a pause.
    package static let lengthDefault: Duration = .seconds(3600)
    /// The maximum length.
    package static let lengthMax: Duration = .seconds(24 * 3600)
}
