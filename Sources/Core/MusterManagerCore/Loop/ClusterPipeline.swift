import MusterChain
import MusterValues

/// Everything that a manager keeps about one cluster, except for the cluster's state.
///
/// `ChainReader` has the state, in two forms: the *confirmed* state is the fold of the accepted
/// records, and the state *ahead* also includes this manager's decisions in flight.
package struct ClusterPipeline<Machine: StateMachine>: Sendable {
    var ledger = InputLedger<Machine.Input>()
    var window = DecisionWindow()
    package var machine = Machine()
    var schedule = EvaluationSchedule()
    var subjectsReportedAsOversized: Set<String> = []

    package init() {}

    init(ledger: InputLedger<Machine.Input>) { self.ledger = ledger }

    /// Whether only a new input or the clock can give this cluster something to do.
    var isIdle: Bool { ledger.queue.isEmpty && !window.isResetting && !schedule.isRequested }

    /// The decisions in flight, the queued inputs and the reset, in words; nil if there are none.
    var unfinishedWork: String? {
        if window.inFlight.isEmpty && ledger.queue.isEmpty && !window.isResetting { return nil }
        let offsets = window.inFlight.map { $0.offset.map { "\($0)" } ?? "?" }
        return "flying to \(offsets), \(ledger.queue.count) queued, reset \(window.reset), "
            + "yielding \(window.isYielding), not before \(window.notBefore)"
    }
}
