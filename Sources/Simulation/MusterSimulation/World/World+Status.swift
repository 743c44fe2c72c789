import MusterAllocator
import MusterCore
import MusterFindings
import MusterFleet
import MusterManager
import MusterModel
import MusterState
import MusterVerdicts
import MusterViews

// What `muster status` says, compared with the world itself.

extension World {
    /// What the manager has heard that is furthest ahead.
    var heard: Evidence {
        let all = managers.compactMap { $0.loop?.evidence(of: Self.cluster) }
        return all.max { $0.newest?.appended ?? .zero < $1.newest?.appended ?? .zero } ?? Evidence()
    }

    /// The problems that `muster status` prints, without its notices. An unstable voter excuses nothing in a
    /// judge, and only time helps it.
    var problems: [Problem] {
        ClusterProblems(of: state, heard, now: logNow, isAlone: true).problems
            .filter { $0.weight == .trouble && $0.symptom.code != .voterUnstable }
    }

    /// Matters that wait only for each other, or for something that nobody works on.
    var deadlock: Breach? {
        for concern in ClusterVerdicts(state, heard, at: logNow).stuckWork {
            guard case .stuck = concern.kind else { continue }
            let wait = concern.wait.map { "\($0.until)" } ?? ""
            return Breach(.noWaitIsStuck, "\(concern.workItem) waits until \(wait)")
        }
        return nil
    }

    /// A node for which `ChangeTriggers` would start a change, although the cheap check of a manager skips it.
    var overlookedChange: Breach? {
        let (subjects, heard) = (state.subjectsToEvaluate(afterReportOf: nil), heard)
        for node in state.nodes.keys where !subjects.contains(.change(node)) {
            let wake = Input(
                cluster: state.id, source: .dryRun, content: .wake(.change(node)), correlation: "")
            for case .change(.started(let change, _)) in state.decide(
                wake, evidence: heard, at: max(logNow, state.at))
            {
                return Breach(.noChangeIsOverlooked, "\(node) needs a \(change.kind)")
            }
        }
        return nil
    }

    /// Remembers which groups lack a majority, and which servers run.
    mutating func noteTruthForDiagnosis() {
        var memory = diagnosisMemory
        memory.note(self)
        diagnosisMemory = memory
    }

    /// Called at each step of the groups.
    mutating func judgeDiagnosis() throws {
        noteTruthForDiagnosis()
        guard state.policy != nil, step.isMultiple(of: 4) else { return }
        try demand(DiagnosisJudge(world: self, diagnosed: self).judgements, about: .diagnoses)
    }

    /// Restarts the managers and the agents of all members, once. That must change no answer.
    ///
    /// - Returns: false if it was done before.
    mutating func restartProcesses() -> Bool {
        if hasRestartedProcesses { return false }
        hasRestartedProcesses = true
        for index in managers.indices {
            crashManager(index)
            add(.beginManager(index), in: .milliseconds(100))
        }
        for (node, known) in state.nodes where state.isMember(node) && !known.leaving {
            guard let index = machineIndex(of: node), nodes[index].process != nil else { continue }
            crashAgent(index)
            add(.beginAgent(index), in: .milliseconds(100))
        }
        return true
    }
}
