internal import MusterCore
package import MusterModel

/// A step of a change that fails again and again.
package struct FailingStep {
    /// The node that is changed.
    package let node: NodeID
    package let step: GroupStep
    private let change: Change

    /// The attempts after which a step is reported. The first failures are usual: an engine refuses
    /// changes for some seconds after an election.
    private static let attemptsMin: UInt32 = 4

    /// The failing steps of all changes that are not stalled.
    package static func all(in state: ClusterState) -> [FailingStep] {
        (state.nodeChanges + state.leftovers).filter { !$0.isStalled }.flatMap { change in
            GroupStep.all(of: change).filter {
                $0.step.attempt >= attemptsMin && $0.step.name != .done
            }.map { FailingStep(node: change.node, step: $0, change: change.record) }
        }
    }

    /// - Parameters:
    ///   - cluster: the cluster that commands have to name; nil: none.
    ///   - reason: what an agent said about the last attempt; nil if it said nothing.
    package func problem(
        in state: ClusterState, _ evidence: Evidence, now: Timestamp, cluster: ClusterID?,
        because reason: String?
    ) -> Problem {
        let place = step.group.map { " in \($0.text)" } ?? ""
        let cause = reason.map { ", the last time because: \($0)" } ?? ""
        let cancel = Advice(.cancel(node: node), to: "give the change up")
        let advice = state.ways(to: cancel, evidence: evidence, at: now)
        return Problem(
            cluster: state.id,
            sentence: "the \(Messages.noun(change.kind)) of \(node.text) does not get on: "
                + "\(Messages.progress(step.step.name))\(place) has failed "
                + "\(counted(step.step.attempt - 1, "time"))\(cause); remove the cause"
                + Messages.help(advice, in: cluster))
    }
}
