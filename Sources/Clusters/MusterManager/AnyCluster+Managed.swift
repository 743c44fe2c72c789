package import MusterJournal
import MusterList
import MusterListMachine
package import MusterManagerCore
package import MusterModel
import MusterState

extension AnyCluster: ManagedState {
    package var lease: Duration { either({ $0.lease }, { $0.lease }) }
    package var expectsHeartbeats: Bool {
        either({ $0.expectsHeartbeats }, { $0.expectsHeartbeats })
    }
    package var leaseToProve: Duration? { list?.leaseToProve }
    package var startOfOldestDelay: Timestamp? { list?.startOfOldestDelay }
    package var limits: TimeLimits? { either({ $0.limits }, { $0.limits }) }
    package var isBlind: Bool { either({ $0.isBlind }, { $0.isBlind }) }
    package var reportLookBack: Duration { either({ $0.reportLookBack }, { $0.reportLookBack }) }
    package var snapshotDistanceMin: Int {
        either({ $0.snapshotDistanceMin }, { $0.snapshotDistanceMin })
    }
    package var hasLargeDecisions: Bool {
        either({ $0.hasLargeDecisions }, { $0.hasLargeDecisions })
    }
    package var publishesInOrder: Bool { list != nil }
    package var nodeNames: [NodeID] { either({ $0.nodeNames }, { $0.nodeNames }) }
    package var forgotten: [NodeID] { either({ $0.forgotten }, { $0.forgotten }) }
    package var commandsToPublishAgain: [Outgoing] {
        either({ $0.commandsToPublishAgain }, { $0.commandsToPublishAgain })
    }

    package func knows(_ node: NodeID) -> Bool { either({ $0.knows(node) }, { $0.knows(node) }) }

    package func inputDeadline(of decision: AnyDecision) -> Timestamp? {
        either(
            { $0.inputDeadline(of: decision.ofList) }, { $0.inputDeadline(of: decision.described) })
    }

    package func viewsChanged(by decision: AnyDecision) -> [(node: NodeID, isForgotten: Bool)] {
        either(
            { $0.viewsChanged(by: decision.ofList) }, { $0.viewsChanged(by: decision.described) })
    }
}
