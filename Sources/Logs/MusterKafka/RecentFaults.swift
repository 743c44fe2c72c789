import MusterLog

/// The last fault of each subject. A fault that is not repeated expires, so none outlives its cause for long.
struct RecentFaults<Subject: Hashable & Sendable>: Sendable {
    private var entries: [Subject: (fault: BrokerFault, end: ContinuousClock.Instant)] = [:]

    /// librdkafka repeats a failure of a connection every 30 seconds, and an append fails after that time.
    private static var lifetime: Duration { .seconds(45) }

    var all: [BrokerFault] { entries.values.filter { $0.end > .now }.map(\.fault) }

    /// - Parameter duration: how long the fault is known to last.
    mutating func set(
        _ fault: BrokerFault?, for subject: Subject, lasting duration: Duration = .zero
    ) {
        // Each append that succeeds comes here.
        if fault == nil, entries.isEmpty { return }
        entries[subject] = fault.map { ($0, .now + duration + Self.lifetime) }
    }
}

extension LogError {
    /// Nil for an error that says nothing about the brokers.
    var fault: BrokerFault? {
        switch self {
        case .brokers(_, let fault): fault
        case .unavailable(_, let reason): BrokerFault(.unreachable, reason)
        case .permission(_, let reason): BrokerFault(.permission, reason)
        case .tooLarge(_, let bytes, _): BrokerFault(.recordSize, "it has \(bytes) bytes")
        default: nil
        }
    }
}
