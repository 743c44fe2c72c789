import MusterLog

/// A log that says that its disk is full, or that its brokers have a fault.
final class TroubledLog: WrappedLog {
    let base: any EventLog
    let faults: [BrokerFault]
    private let isDiskFull: Bool

    init(_ base: any EventLog, isDiskFull: Bool, faults: [BrokerFault]) {
        self.base = base
        self.isDiskFull = isDiskFull
        self.faults = faults
    }

    func isFull() -> Bool { isDiskFull }
}
