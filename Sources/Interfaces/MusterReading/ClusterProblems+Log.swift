package import MusterLog
package import MusterModel
package import MusterViews

extension ClusterProblems {
    /// Also finds what only the records of the log show.
    ///
    /// - Parameters:
    ///   - now: the current time of the log.
    ///   - isAlone: whether the log contains no other cluster, so that commands need not name it.
    package init(
        of state: ClusterState, _ evidence: Evidence, now: Timestamp, isAlone: Bool,
        _ log: any EventLog
    ) async throws {
        self.init(of: state, evidence, now: now, isAlone: isAlone)
        for index in problems.indices {
            let rival = try await RivalProcess.find(for: problems[index].symptom, state, log)
            if let place = rival?.sentence { problems[index].add(fact: place) }
            if let since = rival?.conflictSince { problems[index].set(since: since) }
            guard let failing = problems[index].failing,
                let reason = try await FailedCommands.lastReason(of: failing, state, log)
            else { continue }
            problems[index].add(lastReason: reason)
        }
    }
}
