internal import MusterCore
package import MusterModel
internal import MusterState
internal import MusterWire

extension ClusterState {
    /// The decisions that are due but too large for a journal record, with their sizes in bytes.
    package func oversizedDecisions(evidence: Evidence, at moment: Timestamp) -> [(Subject, Int)] {
        subjectsToEvaluate(afterReportOf: nil).compactMap { subject in
            // A decision about the seats of one group is always small.
            if case .seats = subject { return nil }
            let size = sizeOfDecision(on: subject, evidence, at: max(moment, at))
            return size > JournalRecord.bytesMax ? (subject, size) : nil
        }
    }

    private func sizeOfDecision(on subject: Subject, _ evidence: Evidence, at moment: Timestamp)
        -> Int
    {
        let input = Input(cluster: id, source: .manager, content: .wake(subject))
        let answer = decideRecordingReads(on: input, evidence: evidence, at: moment)
        if answer.events.isEmpty { return 0 }
        let decision = Decision(
            at: moment, cause: .timer(subject), considered: [], evidence: answer.read,
            principal: nil,
            correlation: "", manager: ManagerIdentity(id: .zero, version: ""), events: answer.events
        )
        return JournalRecord(JournalEnvelope(extending: head, of: id), decision).bytes.count
    }
}
