internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Which of the findings so far explains this symptom?
///
/// An earlier symptom explains a later one if both are about the same node or group, and if a fault of its
/// kind can have such an effect. So a stopped server explains why its voter is unhealthy, but a silent
/// agent does not explain why the disk of its node is full.
struct KnownCauses {
    /// Findings are given by their indexes.
    struct Explanation {
        /// The finding of which the symptom is an effect; nil if the symptom begins a finding.
        var finding: Int?
        /// The findings that explain at least one node of the symptom.
        var contributors: [Int] = []
        /// The nodes that `finding` explains.
        var explainedNodes: [NodeID] = []
        /// The nodes on which the symptom is the cause itself.
        var unexplainedNodes: [NodeID] = []
    }

    private struct Cause: Hashable {
        let finding: Int
        let code: FindingCode
        let isPlanned: Bool
        /// How many nodes report this alarm; 0 if the cause is no alarm.
        let alarmedNodes: Int
    }

    private struct OfCluster {
        var nodes = SortedMap<NodeID, [Cause]>()
        var groups = SortedMap<GroupID, Int>()
        var holds = SortedMap<NodeID, Int>()
        var goneGroups = SortedMap<GroupID, Int>()
        /// By the id of the foreign cluster.
        var foreignData = SortedMap<String, Int>()
        var outages: [Cause] = []
    }

    private var outagesOfLog: [Cause] = []
    private var clusters = SortedMap<ClusterID, OfCluster>()

    func explanation(of symptom: Symptom) -> Explanation {
        let known = symptom.cluster.flatMap { clusters[$0] } ?? OfCluster()
        let nodes = symptom.failingNodes.isEmpty ? symptom.nodes : symptom.failingNodes
        let involved = nodes + symptom.unreachedNodes
        func whole(by finding: Int?) -> Explanation {
            finding == nil
                ? Explanation(unexplainedNodes: nodes)
                : Explanation(finding: finding, explainedNodes: nodes)
        }
        func unplannedCauses() -> [Cause] {
            involved.compactMap { Self.best(of: known.nodes[$0], for: symptom) }.filter {
                !$0.isPlanned
            }
        }

        if let outage = (outagesOfLog + known.outages).first(where: {
            symptom.code.follows(fromOutage: $0.code)
        }) {
            return whole(by: outage.finding)
        }
        if symptom.severity == .planned, let hold = involved.compactMap({ known.holds[$0] }).first {
            return whole(by: hold)
        }
        // One restore gives the same foreign data to several nodes.
        if let restore = symptom.foreignCluster.flatMap({ known.foreignData[$0] }) {
            return Explanation(finding: restore, unexplainedNodes: nodes)
        }
        let deletions = symptom.groups.compactMap { known.goneGroups[$0] }
        if let deletion = deletions.first, deletions.count == symptom.groups.count {
            return Explanation(finding: deletion)
        }
        let ofGroups = symptom.groups.compactMap { known.groups[$0] }
        switch symptom.code.role {
        case .fault where symptom.nodes.isEmpty:
            return whole(by: ofGroups.count == symptom.groups.count ? ofGroups.first : nil)
        // A fault at either end explains a broken link. It says nothing about the node that reports it.
        case .fault where !symptom.unreachedNodes.isEmpty:
            let causes = unplannedCauses()
            let cause = causes.first { $0.code == .networkPartition } ?? causes.first
            return cause.map { Explanation(finding: $0.finding) } ?? whole(by: nil)
        case .fault: return Self.explanation(ofFault: symptom, known)
        case .blockedWork:
            let ofGroup = symptom.refusal?.code.remedy == .evidence ? ofGroups.first : nil
            return whole(by: unplannedCauses().first?.finding ?? ofGroup)
        case .outageOfManagers, .hold, .deletion, .independent: return whole(by: nil)
        }
    }

    /// - Parameter nodes: those nodes of the symptom for which the finding is responsible.
    mutating func note(_ symptom: Symptom, on nodes: [NodeID], inFinding index: Int) {
        let role = symptom.code.role
        if symptom.severity == .notice, role != .hold, role != .deletion { return }
        let cause = Cause(
            finding: index, code: symptom.code, isPlanned: symptom.severity == .planned,
            alarmedNodes: symptom.code.isAlarm ? symptom.nodes.count : 0)
        // All clusters share the managers and the clock.
        guard let cluster = symptom.cluster, ![.decisionsLate, .clockBehind].contains(symptom.code)
        else {
            if role == .outageOfManagers, !outagesOfLog.contains(where: { $0.code == cause.code }) {
                outagesOfLog.append(cause)
            }
            return
        }
        clusters.update(cluster, default: OfCluster()) { known in
            switch role {
            case .hold: for node in nodes { known.holds[node] = index }
            case .deletion: for group in symptom.groups { known.goneGroups[group] = index }
            case .fault, .blockedWork:
                if let foreign = symptom.foreignCluster { known.foreignData[foreign] = index }
                for node in nodes {
                    known.nodes.update(node, default: []) { causes in
                        if !causes.contains(cause) { causes.append(cause) }
                    }
                }
                for group in symptom.groups where !cause.isPlanned && known.groups[group] == nil {
                    known.groups[group] = index
                }
            case .outageOfManagers: known.outages.append(cause)
            case .independent: break
            }
        }
    }

    /// A fault is an effect only if all its nodes are explained. A hold alone explains no problem, because
    /// its finding says that nothing has to be done.
    private static func explanation(ofFault symptom: Symptom, _ known: OfCluster) -> Explanation {
        let causes = symptom.nodes.map {
            (node: $0, cause: best(of: known.nodes[$0], for: symptom))
        }
        let contributors = causes.compactMap(\.cause).filter {
            !$0.isPlanned || symptom.severity > .trouble
        }.map(\.finding)
        let unexplained = causes.filter { $0.cause == nil }.map(\.node)
        guard unexplained.isEmpty, let finding = contributors.first else {
            return Explanation(
                contributors: contributors,
                unexplainedNodes: unexplained.isEmpty ? symptom.nodes : unexplained)
        }
        return Explanation(
            finding: finding, contributors: contributors,
            explainedNodes: causes.filter { $0.cause?.finding == finding }.map(\.node))
    }

    /// The likeliest cause of the symptom among those on one node; nil if none can have this effect.
    private static func best(of causes: [Cause]?, for symptom: Symptom) -> Cause? {
        let possible = (causes ?? []).filter { canFollow(symptom, from: $0) }
        let unplanned = possible.filter { !$0.isPlanned }
        return unplanned.first { $0.alarmedNodes == 0 } ?? unplanned.first ?? possible.first
    }

    private static func canFollow(_ symptom: Symptom, from cause: Cause) -> Bool {
        if cause.code.isAboutIdentityOrData { return symptom.code != .diskFull }
        if symptom.code.role == .blockedWork {
            return !cause.code.isAlarm || symptom.refusal?.code != .floor
        }
        if cause.code == symptom.code { return symptom.code != .engineAlarm }
        // An alarm of many nodes does not explain why only some of them fail.
        if cause.alarmedNodes > symptom.nodes.count, symptom.severity != .loss { return false }
        return switch symptom.code {
        case .dataCorrupt, .diskFull: false
        case .addressWrong: cause.code == .wrongServer
        case .networkPartition: cause.code != .diskFull && cause.code != .agentSilent
        case .engineAlarm:
            cause.code == .networkPartition
                || symptom.reportedProblem?.code.meansServerFailure == true
        default: true
        }
    }
}

extension FindingCode {
    fileprivate var isAboutIdentityOrData: Bool {
        [.duplicateNode, .separateGroup, .foreignData, .lastCopyMissing, .diskLost].contains(self)
    }

    /// Whether servers can report it while they still vote.
    fileprivate var isAlarm: Bool { self == .diskFull || self == .engineAlarm }

    /// Without space or with a slow clock, the log has no recent records, so everybody seems silent.
    fileprivate func follows(fromOutage outage: FindingCode) -> Bool {
        switch self {
        case .decisionsLate: true
        case .clockBehind: outage == .clockBehind
        case .noManager: [.logFull, .clockBehind, .noManager].contains(outage)
        case .nodesSilent, .leaderUnknown: [.logFull, .clockBehind].contains(outage)
        default: false
        }
    }
}

extension Symptom {
    fileprivate var reportedProblem: NodeProblem? {
        if case .node(_, .reported(let problem)) = condition { problem } else { nil }
    }

    fileprivate var foreignCluster: String? { code == .foreignData ? refusal?.text : nil }

    fileprivate var unreachedNodes: [NodeID] { reportedProblem?.unreached ?? [] }
}
