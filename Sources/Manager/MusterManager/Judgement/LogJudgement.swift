package import MusterJournal
package import MusterLog
package import MusterModel

/// Is a log whole, visible and owned?
///
/// Managers ask this again and again. `doctor`, `status`, `topics check`, `/readyz` and the metrics show
/// the same answer. Only a broken journal, hidden inputs and partitions without a manager suspend
/// decisions, and only while they last. `LogExamination` has the checks.
package struct LogJudgement: Sendable {
    /// What is wrong, the worst first.
    package let findings: [Finding]
    /// The topics with their settings. Its findings are among `findings` as sentences.
    package let report: LogReport

    /// One thing that is wrong.
    package struct Finding: Hashable, Sendable {
        package let aspect: Aspect
        package let weight: Weight
        /// What is wrong, its consequence, and what helps.
        package let sentence: String
        /// The topic that it is about; nil if there are several.
        package var topic: Topic?
        /// The partitions of the journal whose clusters it concerns; nil: all.
        package var partitions: [Int32]?

        /// Whether it concerns the clusters in that partition of the journal; nil: in any.
        package func concerns(_ partition: Int32?) -> Bool {
            partition.flatMap { partitions?.contains($0) } ?? true
        }
    }

    /// What a finding is about.
    package enum Aspect: String, CaseIterable, Sendable {
        /// The journal has lost records.
        case journal
        /// Inputs are lost or hidden.
        case inputs
        /// Managers run, but none of them works on a partition.
        case ownership
        /// No manager runs, or one has a warning of its own.
        case managers
        /// A manager cannot do what Kubernetes declares.
        case kubernetes
        case space
        case settings
        /// This user may not ask.
        case rights
    }

    /// How bad a finding is. The worst comes first.
    package enum Weight: String, CaseIterable, Sendable {
        /// Nothing is decided while it lasts.
        case suspends
        case problem
        case warning
    }

    /// Examines a log.
    ///
    /// - Parameter projection: shows which inputs were decided; nil: the caller notices lost inputs itself.
    /// - Throws: errors of the log, other than a missing permission.
    package init(of log: any EventLog, _ projection: Projection?, now: Timestamp) async throws {
        report = try await log.checkedTopics()
        let found = try await LogExamination(log: log, report: report, now: now)
            .findings(projection)
        findings = Weight.allCases.flatMap { weight in found.filter { $0.weight == weight } }
    }

    /// The findings for which nothing is decided.
    package var suspensions: [Finding] { findings.filter { $0.weight == .suspends } }

    /// Whether a finding about this aspect suspends decisions.
    package func suspends(for aspect: Aspect) -> Bool {
        suspensions.contains { $0.aspect == aspect }
    }

    /// The interval of `follow`.
    package static let interval = Duration.seconds(5)

    /// Judges the log again and again, until the task is cancelled. A log that does not answer is not judged.
    ///
    /// - Parameter log: gives the log; nil while it is not open.
    package static func follow(
        _ log: () -> (any EventLog)?, clock: () -> Timestamp, _ take: (LogJudgement) async -> Void
    ) async {
        // A cancellation ends the loop. After an error, the last judgement stays.
        while (try? await Task.sleep(for: interval)) != nil {
            guard let log = log(), let found = try? await LogJudgement(of: log, nil, now: clock())
            else { continue }
            await take(found)
        }
    }
}

extension LogJudgement.Finding {
    /// The finding that the disk of a log is full. It needs no right to read the log.
    package static func fullDisk(of log: any EventLog) async throws -> Self? {
        guard try await log.isFull() else { return nil }
        return Self(
            aspect: .space, weight: .problem,
            sentence: "the disk of the log \(log.url) is full, so managers and agents cannot write "
                + "to it; free some space, and those that run continue by themselves")
    }
}
