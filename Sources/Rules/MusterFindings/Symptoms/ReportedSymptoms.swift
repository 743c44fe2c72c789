internal import MusterCore
internal import MusterModel
internal import MusterState

/// Collects what agents report about their own nodes. Nodes with the same problem share a symptom.
struct ReportedSymptoms {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    /// The most important problem comes first.
    var all: [Symptom] {
        var found: [(problem: NodeProblem, nodes: [NodeID])] = []
        var indexOfLikeness = SortedMap<String, Int>()
        for (node, known) in state.nodes {
            for var problem in known.problems where matters(problem, on: node) {
                // The start of a server without its data repairs nothing, and can lose writes.
                if problem.code == .serverDown, lacksItsData(known) { problem.advice = "" }
                let key = likeness(of: problem, on: node)
                if let index = indexOfLikeness[key] {
                    found[index].nodes.append(node)
                    found[index].problem.since = [found[index].problem.since, problem.since]
                        .compactMap(\.self).min()
                } else {
                    indexOfLikeness[key] = found.count
                    found.append((problem, [node]))
                }
            }
        }
        return NodeProblem.Code.allCases.flatMap { code in
            found.filter { $0.problem.code == code }.map(symptom)
        }
    }

    private func symptom(_ problem: NodeProblem, on nodes: [NodeID]) -> Symptom {
        let code = Self.code(of: problem)
        let severity: Symptom.Severity =
            switch code {
            case .serverDown, .serverSilent: examined.severity(ofOutageOf: nodes)
            case .networkPartition: examined.severity(ofOutageOf: problem.unreached)
            case .nodeWarning: .notice
            default: .trouble
            }
        let symptom = Symptom(
            code, .node(nodes[0], .reported(problem)), severity, nodes: nodes, since: problem.since)
        let mayNeedRequest =
            problem.addressChange != nil || code == .serverDown
            || code == .serverSilent && state.allocation.movesReplicasIndividually
        guard mayNeedRequest, severity == .trouble else { return symptom }
        return symptom.advising(
            nodes.lazy.map { examined.advice(on: .server($0)) }.first { !$0.isEmpty } ?? [])
    }

    private static func code(of problem: NodeProblem) -> FindingCode {
        if !problem.unreached.isEmpty { return .networkPartition }
        return switch problem.code {
        case .corrupt: .dataCorrupt
        case .noSpace, .diskFull: .diskFull
        case .serverDown: .serverDown
        case .serverSilent: .serverSilent
        case .wrongServer: .wrongServer
        case .certificateInvalid, .accessRefused, .unobserved: .serverUnobserved
        case .addressWrong: .addressWrong
        case .versionRefused, .alarm: .engineAlarm
        case .diskSlow, .certificateExpiring, .hookMissing, .other: .nodeWarning
        }
    }

    private func lacksItsData(_ known: NodeState) -> Bool {
        let node = known.identity.node
        return state.mustRejoinAsNewMember(known) || state.waitsToRejoin(node)
            || known.missesLastCopies
            || state.groupWithUnknownMemberDisk(of: node) != nil
            || !examined.advice(on: .disk(node)).isEmpty
    }

    /// A key that is equal for the problems that share a symptom.
    ///
    /// Measured values may differ between nodes. But the digits in a hook's own sentence may be part of a
    /// path or a name, which would be wrong for the other node. And nobody should be told to start a held server
    /// together with one that has failed.
    private func likeness(of problem: NodeProblem, on node: NodeID) -> String {
        let isFreeText = problem.code == .other || problem.code == .alarm || problem.followsRemoval
        let isPlanned =
            [.serverDown, .serverSilent].contains(problem.code)
            && state.isHeld(node, at: examined.now)
        let flags = [
            problem.preventsStart, problem.followsRemoval, problem.advice.isEmpty, isPlanned,
        ]
        let parts: [String] = [
            problem.code.rawValue, problem.group?.text ?? "", problem.addressChange?.rawValue ?? "",
            isFreeText ? problem.sentence : problem.text.filter { !$0.isNumber },
        ]
        return (parts + flags.map(\.description) + problem.unreached.map(\.text)).joined(
            separator: "\n")
    }

    /// A node that was removed may be in any condition. But its agent may have something to say that is
    /// not about its server, for example where it keeps files.
    private func matters(_ problem: NodeProblem, on node: NodeID) -> Bool {
        if problem.code == .serverDown, state.waitsForFirstReplica(node) { return false }
        if !problem.unreached.isEmpty { return !examined.unreachedMembers(of: node).isEmpty }
        guard state.membership(of: node) == .removed else {
            return !problem.followsRemoval || state.isBeingRemoved(node)
        }
        return problem.code == .other && state.nodes[node]?.liveness == .up
    }
}
