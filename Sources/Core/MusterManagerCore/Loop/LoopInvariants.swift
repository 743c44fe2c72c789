internal import MusterChain
import MusterFormat
internal import MusterValues

/// Do the components of a manager agree with each other, and with the journal?
///
/// `DecisionWindow` and `InputLedger` check their own invariants. This type adds those between
/// components:
/// - No considered input waits during a reset.
/// - The loop's totals of queued inputs and of decisions in flight are the sums over all clusters.
///
/// Example: a reset returns two inputs to a queue, and the loop fails to count them. Reading would
/// then pause too late. The simulator finds "2 are queued, counted 0" after that very call.
struct LoopInvariants<Machine: StateMachine> {
    let clusters: [ChainReader<Machine.State>.Cluster]
    /// In the order of `clusters`.
    let pipelines: [ClusterPipeline<Machine>]
    let queuedInputCount: Int
    let decisionTokenCount: Int

    /// The contradictions, as sentences; empty if there are none.
    var violations: [String] {
        var found: [String] = []
        for (pipeline, cluster) in zip(pipelines, clusters) {
            for text in violations(in: pipeline, of: cluster) {
                found.append("\(cluster.fold.id.text): \(text)")
            }
        }
        let queued = pipelines.reduce(0) { $0 + $1.ledger.queue.count }
        if queued != queuedInputCount {
            found.append("\(queued) are queued, counted \(queuedInputCount)")
        }
        let inFlight = pipelines.reduce(0) { $0 + $1.window.inFlight.count }
        if inFlight != decisionTokenCount {
            found.append("\(inFlight) fly, \(decisionTokenCount) are known")
        }
        return found
    }

    private func violations(
        in pipeline: ClusterPipeline<Machine>, of cluster: ChainReader<Machine.State>.Cluster
    )
        -> [String]
    {
        let state = cluster.fold
        var found = pipeline.window.violations(
            confirmed: state.head, ahead: (cluster.ahead ?? state).head)
        if pipeline.window.isResetting && !pipeline.ledger.waiting.isEmpty {
            found.append("waits in a reset")
        }
        return found + pipeline.ledger.violations(coveredByJournal: state.next)
    }
}
