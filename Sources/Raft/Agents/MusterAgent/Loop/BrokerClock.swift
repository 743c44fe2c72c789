package import MusterModel

/// The time of the log, estimated from the agent's own acknowledged appends.
///
/// A broker dates a record after it was sent. The append time plus the monotonic time since the
/// record was *sent* is therefore never earlier than the broker's clock. An agent that uses this
/// estimate never begins a command too late. The agent may refuse a command that was still valid,
/// by at most the duration of an append.
package struct BrokerClock: Sendable {
    private var appended: Timestamp?
    private var sent: Duration = .zero

    package init() {}

    /// Notes an acknowledged append.
    ///
    /// - Parameter sent: when the record was sent, in monotonic time.
    package mutating func note(_ moment: Timestamp, sent: Duration) {
        if appended != nil, sent < self.sent { return }
        appended = moment
        self.sent = sent
    }

    /// The latest possible time of the broker; nil before the first acknowledgement.
    package func latest(_ now: Duration) -> Timestamp? {
        appended.map { $0 + max(.zero, now - sent) }
    }
}
