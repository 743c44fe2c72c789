import MusterAllocator
import MusterCore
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

    /// The problems that `muster status` prints, without its notices.
    var problems: [Problem] {
        ClusterProblems(of: state, heard, now: logNow, isAlone: true).problems
            .filter { $0.weight == .trouble }
    }

    /// A problem that is printed although everything is as wanted; nil if there is none.
    ///
    /// It is only asked when the world has converged. Then a person may still be needed for a node that
    /// cannot leave or give up its replicas, and for one that only a damaged message has announced.
    var problemWithoutCause: String? {
        let isPersonNeeded =
            !state.allChanges.isEmpty
            || state.allNodes.contains { node in
                let isLeaving =
                    state.nodes[node]?.leaving == true || state.nodes[node]?.drained != nil
                return place(of: node) == nil || isLeaving && state.isMember(node)
                    || hasNoSuccessor(node)
            }
        return isPersonNeeded ? nil : problems.first?.sentence
    }

    /// Rule 8.2: whether a node has a replica that it should give up, and all nodes that could take it
    /// have one.
    func hasNoSuccessor(_ node: NodeID) -> Bool {
        guard state.isPlaced else { return false }
        let able = state.placement(at: logNow).hosts.filter(\.value.keeps).map(\.key)
        return !able.contains(node)
            && groups.contains { group, model in
                model.members[node]?.role == .voter && able.count < state.replicas(of: group)
                    && able.allSatisfy { model.members[$0] != nil }
            }
    }

    /// Matters that wait only for each other, or for something that nobody works on.
    var deadlock: Breach? {
        for concern in Verdicts(state, heard, at: logNow).concerns {
            guard case .stuck = concern.kind else { continue }
            let wait = concern.wait.map { "\($0.until)" } ?? ""
            return Breach(.noWaitIsStuck, "\(concern.matter) waits until \(wait)")
        }
        return nil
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
            guard let index = place(of: node), nodes[index].process != nil else { continue }
            crashAgent(index)
            add(.beginAgent(index), in: .milliseconds(100))
        }
        return true
    }
}
