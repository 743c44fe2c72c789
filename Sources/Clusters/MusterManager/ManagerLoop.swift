package import MusterJournal
package import MusterLog
package import MusterManagerCore
package import MusterModel

/// The loop of a manager for lists and for Raft clusters.
package typealias ManagerLoop = DecisionLoop<ClusterInputs>

// Read-only access for back-tests, tests and the simulator.
extension ManagerLoop {
    /// What this manager has heard about the nodes of a Raft cluster.
    package func evidence(of index: Int) -> Evidence {
        pipelines[index].machine.raft.collector.evidence
    }

    /// What the manager has heard of a cluster; empty for an unknown one.
    package func evidence(of cluster: ClusterID) -> Evidence {
        reader.index(of: cluster).map(evidence(of:)) ?? Evidence()
    }
}

extension LogJudgement {
    /// Examines a log.
    ///
    /// - Parameter projection: shows which inputs were decided. With nil, lost inputs are not checked.
    package init(of log: any EventLog, _ projection: Projection?, now: Timestamp) async throws {
        try await self.init(of: log, now: now) {
            guard let projection else { return [] }
            return try await LostInputs.all(in: projection, of: log)
        }
    }
}
