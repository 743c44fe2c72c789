import MusterJournal
import MusterLog
import MusterLogChoice
package import MusterModel
import MusterReading
import MusterRuntime
package import MusterViews

/// The problems of each cluster, for logs with many clusters.
///
/// Finding the problems of one cluster takes milliseconds. A list of a thousand clusters therefore
/// uses the results that were found since the last decision of each cluster. Some problems depend
/// only on time, so all clusters are checked again in turn. This is slow enough to leave processor
/// time for other work.
package actor HealthSurvey {
    private struct Finding {
        let head: Hash
        let made: ContinuousClock.Instant
        let problems: ClusterProblems
    }

    private var findings: [ClusterID: Finding] = [:]

    /// With fewer clusters, every query finds all problems itself.
    package static let clustersMin = 50
    private static let ageMin: Duration = .seconds(10)
    /// The pause after each check, as a multiple of its duration.
    private static let pauseFactor = 20

    /// Returns the known problems of the clusters that have had no decision since the last check.
    package func problems(of states: [ClusterState]) -> [ClusterID: ClusterProblems] {
        states.reduce(into: [:]) { found, state in
            guard let finding = findings[state.id], finding.head == state.head.hash else { return }
            found[state.id] = finding.problems
        }
    }

    /// Keeps the problems of a cluster until its next decision.
    package func keep(_ problems: ClusterProblems, of state: ClusterState) {
        findings[state.id] = Finding(head: state.head.hash, made: .now, problems: problems)
    }

    private func isDue(_ state: ClusterState) -> Bool {
        guard let finding = findings[state.id] else { return true }
        return finding.head != state.head.hash || .now - finding.made > Self.ageMin
    }

    /// Checks all clusters repeatedly until the task is cancelled.
    @concurrent
    nonisolated func run(on log: SharedLog) async {
        while !Task.isCancelled {
            // Without a projection there is nothing to check yet.
            let states = (try? await log.projection().clusters) ?? []
            for state in states where states.count >= Self.clustersMin && !Task.isCancelled {
                guard await isDue(state) else { continue }
                let begin = ContinuousClock.now
                // If the log does not answer, the earlier result is kept.
                if let problems = try? await log.problems(of: state) {
                    await keep(problems, of: state)
                }
                // A cancellation ends the wait, and the condition of the loop sees it.
                try? await Task.sleep(for: (.now - begin) * Self.pauseFactor)
            }
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .seconds(1))
        }
    }
}

extension SharedLog {
    @concurrent
    nonisolated func problems(of state: ClusterState) async throws -> ClusterProblems {
        let now = Timestamp(milliseconds: SystemClock.wallMilliseconds())
        let heard = await evidence(of: [state.id])[state.id] ?? Evidence()
        return try await ClusterProblems(
            of: state, heard, now: max(now, state.at), isAlone: false, try log(for: .read))
    }
}
