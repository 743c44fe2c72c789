package import MusterModel
package import MusterState
package import MusterVerdicts

/// What is known about a node: its agent, its server and its disk. Each of them works, has failed, or
/// is not known, and the first two need evidence.
///
/// For example, the agent of n3 is silent, and the leader n1 has just had contact with its server.
/// Then the agent is down, and the server works.
///
/// The agent and the disk follow from the journal, so a rule that needs only these asks
/// `NodeState.agent` or `ClusterState.disk(of:)`. Whether a vote counts in a proof also depends on the
/// group, and `ObservedGroup` adds that.
package struct NodeAssessment: Sendable {
    package let agent: AgentCondition
    package let server: ServerCondition
    package let disk: DiskCondition

    package init(_ nodeState: NodeState, in situation: Situation) {
        agent = nodeState.agent
        disk = situation.cluster.disk(of: nodeState)
        if agent.isHeard, let failure = nodeState.serverFailure {
            server = .failed(failure)
        } else {
            let witness = ServerLiveness(situation).witness(for: nodeState.identity.node)
            server = witness.map(ServerCondition.works) ?? .unknown
        }
    }

    /// Whether there is evidence that the node cannot vote. Silence is no such evidence.
    package var hasFailed: Bool {
        if case .failed = server { return true }
        return agent.isHeard && disk.hasFailed
    }
}

/// What is known about a node's server.
package enum ServerCondition: Sendable {
    /// Another server that has had contact with it within the last lease.
    package enum Witness: Equatable, Sendable {
        case leader(NodeID)
        /// The server leads, and a voter follows it.
        case follower
    }

    case works(Witness)
    /// Its agent is heard, and says so.
    case failed(ServerFailure)
    case unknown

    /// Nil unless it works.
    package var witness: Witness? { if case .works(let witness) = self { witness } else { nil } }
}
