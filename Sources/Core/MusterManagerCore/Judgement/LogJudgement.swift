import MusterChain
package import MusterLog
package import MusterValues

/// Is a log healthy: are its records complete and readable, and does every partition have a
/// manager?
///
/// Managers check this regularly. `doctor`, `status`, `topics check`, `/readyz` and the metrics
/// show the same answer. Only a broken journal, too few replicas, hidden inputs and partitions without a
/// manager suspend decisions, and only while they last. `LogChecks` has the checks.
package struct LogJudgement: Sendable {
    /// What is wrong, the worst first.
    package let findings: [Finding]
    /// The topics with their settings. `findings` includes the findings of this report.
    package let report: LogReport

    /// One thing that is wrong.
    package struct Finding: Hashable, Sendable {
        package let aspect: Aspect
        package let weight: Weight
        /// What is wrong, and its consequence.
        package let cause: String
        /// What helps, unless `cause` says it.
        package var steps: [String] = []
        /// The affected topic; nil if there are several.
        package var topic: Topic?
        /// The affected partitions of the journal; nil if all are affected.
        package var partitions: [Int32]?
        /// When it began; nil if the log does not show that.
        package var since: Timestamp?

        /// The cause of a finding about the brokers.
        package var fault: BrokerFault.Cause?

        package var sentence: String { ([cause] + steps).joined(separator: "; ") }

        /// Whether it means that no manager writes what its clusters need.
        package var stopsWork: Bool {
            weight == .suspends
                || weight == .problem && [.managers, .space, .brokers].contains(aspect)
        }

        /// Whether the finding affects the clusters in a journal partition. Always true for nil.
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
        /// No manager runs, or a manager reports a warning about itself.
        case managers
        /// A manager cannot carry out what the resources in Kubernetes declare.
        case kubernetes
        case space
        /// Kafka does not serve the log as it should.
        case brokers
        case settings
        /// This user lacks the permission for a check.
        case rights
    }

    /// How bad a finding is. The worst comes first.
    package enum Weight: String, CaseIterable, Sendable {
        /// No decisions are made while the finding lasts.
        case suspends
        case problem
        case warning
    }

    /// Examines a log.
    ///
    /// - Parameter lostInputs: searches for inputs that the log has deleted too early.
    /// - Throws: errors of the log, other than a missing permission.
    package init(
        of log: any EventLog, now: Timestamp, lostInputs: () async throws -> [LostInputs] = { [] }
    ) async throws {
        report = try await log.checkedTopics()
        let found = try await LogChecks(log: log, report: report, now: now)
            .findings(lostInputs)
        findings = Weight.allCases.flatMap { weight in found.filter { $0.weight == weight } }
    }

    /// The findings that suspend decisions.
    package var suspensions: [Finding] { findings.filter { $0.weight == .suspends } }

    /// Whether a finding about this aspect suspends decisions.
    package func suspends(for aspect: Aspect) -> Bool {
        suspensions.contains { $0.aspect == aspect }
    }

    /// The interval of `follow`.
    package static let interval = Duration.seconds(5)

    /// Judges the log again and again, until the task is cancelled. A log that does not answer is
    /// not judged.
    ///
    /// - Parameter log: gives the log; nil while it is not open.
    package static func follow(
        _ log: () -> (any EventLog)?, clock: () -> Timestamp, _ take: (LogJudgement) async -> Void
    ) async {
        // A cancellation ends the loop. After an error, the last judgement stays.
        while (try? await Task.sleep(for: interval)) != nil {
            guard let log = log(), let found = try? await LogJudgement(of: log, now: clock())
            else { continue }
            await take(found)
        }
    }
}

extension LogJudgement.Finding {
    /// The finding that the disk of a log is full; nil if the disk has space. This check needs no
    /// permission to read the log.
    package static func fullDisk(of log: any EventLog) async throws -> Self? {
        guard try await log.isFull() else { return nil }
        return Self(
            aspect: .space, weight: .problem,
            cause: "the disk of the log \(log.url) is full, so managers and agents cannot write "
                + "to it; free some space, and those that run continue by themselves")
    }
}
