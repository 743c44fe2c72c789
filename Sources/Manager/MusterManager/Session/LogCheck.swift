package import MusterJournal
package import MusterLog
internal import MusterModel

/// Judges whether managers can work on a log. Their start, `doctor` and `topics check` use it.
package enum LogCheck {
    /// The projection from which a manager continues.
    ///
    /// - Throws: why no manager can, and errors of the log.
    package static func projection(of log: any EventLog) async throws -> Projection {
        let projection = try await ProjectionLoader().load(log)
        let lost = try await LostInputs.all(in: projection, of: log)
        guard lost.isEmpty else { throw ManagerError.halted(LostInputs.advice(lost)) }
        return projection
    }

    /// The problems of the topics. If their settings allow a start, also those of their records.
    package static func findings(of log: any EventLog) async throws -> [LogReport.Finding] {
        let findings = try await log.checkedTopics().findings
        if findings.contains(where: { $0.severity == .blocking }) { return findings }
        func loss(_ topic: Topic, _ cost: String) -> [LogReport.Finding] {
            [.init(topic, .blocking, found: "missing records", wanted: "all records", cost: cost)]
        }
        do {
            _ = try await projection(of: log)
        } catch let failure as JournalReader.Failure {
            return loss(.journal, failure.description) + findings
        } catch ManagerError.halted(let advice) {
            return loss(.events, advice) + findings
        } catch is ProjectionError {
            // A manager begins the journal.
        } catch LogError.permission, LogError.topicMissing {
            // The findings name these topics, or this user may check only the settings.
        }
        return findings
    }
}
