internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Which of the findings collected so far explains this symptom?
///
/// An earlier symptom explains a later one if both are about the same node or group, and if a fault of its
/// kind can have such an effect. So a stopped server explains why its voter is unhealthy, but a silent
/// agent does not explain why the disk of its node is full.
///
/// The first row that applies decides:
///
/// | symptom                     | is explained by                                            |
/// |-----------------------------|------------------------------------------------------------|
/// | late decisions, silence     | an outage of the log or the managers that has this effect  |
/// | a planned outage            | the hold of one of its nodes                               |
/// | foreign data                | data of the same foreign cluster on another node           |
/// | any symptom of groups       | the deletion of all these groups                           |
/// | a removal by other tools    | wrong data on its nodes                                    |
/// | too few voters              | a fault of the next voter, or a removed node that waits    |
/// | no spare voter              | too few voters in all its groups                           |
/// | a server that waits         | an unplanned fault of a node that it waits for             |
/// | a fault that names no node  | faults of all its groups                                   |
/// | a broken link               | an unplanned fault at either end, preferably a partition   |
/// | any other fault             | faults of all its nodes                                    |
/// | blocked work                | an unplanned fault of any of its nodes                     |
/// | work that lacks evidence    | a fault of any of its groups                               |
///
/// For example, the server of n2 is stopped, and n3 lags in g2 for an unknown reason:
///
/// 1. Nothing explains `serverDown` of n2. It begins finding 0, and is recorded as a cause on n2.
/// 2. `voterUnhealthy` of n2 in g1 has a cause on its only node. It becomes an effect in finding 0.
/// 3. `voterUnhealthy` of n2 and n3 in g2 has no cause on n3. It begins finding 1, which names only n3.
struct KnownCauses {
    /// How far earlier findings explain a symptom. A finding is identified by its index.
    struct Explanation {
        /// The finding of which the symptom is an effect; nil if the symptom begins a finding.
        var finding: Int?
        /// The findings that explain at least one node of the symptom.
        var contributingFindings: [Int] = []
        /// The nodes that `finding` explains.
        var explainedNodes: [NodeID] = []
        /// The nodes on which the symptom is the cause itself.
        var unexplainedNodes: [NodeID] = []

        /// An explanation in which `finding` explains all nodes of the symptom. If `finding` is
        /// nil, all nodes are unexplained.
        fileprivate static func attributing(_ symptom: Symptom, to finding: Int?) -> Explanation {
            guard let finding else { return Explanation(unexplainedNodes: symptom.nodesToExplain) }
            return Explanation(finding: finding, explainedNodes: symptom.nodesToExplain)
        }
    }

    private struct Cause: Hashable {
        let finding: Int
        let code: FindingCode
        let isPlanned: Bool
        /// How many nodes report this alarm; 0 if the cause is no alarm.
        let alarmedNodeCount: Int
    }

    private struct ClusterCauses {
        var causesByNode = SortedMap<NodeID, [Cause]>()
        var findingByImpairedGroup = SortedMap<GroupID, Int>()
        var findingByHeldNode = SortedMap<NodeID, Int>()
        var findingByDeletedGroup = SortedMap<GroupID, Int>()
        var findingByForeignCluster = SortedMap<String, Int>()
        var findingOfFormerMember: Int?
        var findingByTooSmallGroup = SortedMap<GroupID, Int>()
        var outages: [Cause] = []
    }

    private var eventLogOutages: [Cause] = []
    private var clusters = SortedMap<ClusterID, ClusterCauses>()

    func explanation(of symptom: Symptom) -> Explanation {
        let recorded = symptom.cluster.flatMap { clusters[$0] } ?? ClusterCauses()
        return explanationByOutage(of: symptom, recorded)
            ?? Self.explanationByHold(of: symptom, recorded)
            ?? Self.explanationBySameForeignData(of: symptom, recorded)
            ?? Self.explanationByDeletedGroups(of: symptom, recorded)
            ?? Self.explanationOfMissingMembers(symptom, recorded)
            ?? Self.explanationByFaults(of: symptom, recorded)
    }

    /// Remembers the symptom as a possible cause of later symptoms.
    ///
    /// - Parameter nodes: those nodes of the symptom for which the finding is responsible.
    mutating func record(_ symptom: Symptom, on nodes: [NodeID], inFinding index: Int) {
        let role = symptom.code.causalRole
        recordMissingMembers(symptom, inFinding: index)
        if symptom.severity == .notice, role != .hold, role != .deletion, !symptom.isAbsentLearner {
            return
        }
        let cause = Cause(
            finding: index, code: symptom.code, isPlanned: symptom.severity == .planned,
            alarmedNodeCount: symptom.code.isAlarm ? symptom.nodes.count : 0)
        // All clusters share the managers and the clock, so late decisions or a slow clock in one
        // cluster count as an outage of the whole log.
        guard let cluster = symptom.cluster, ![.decisionsLate, .clockBehind].contains(symptom.code)
        else {
            if role == .outageOfManagers,
                !eventLogOutages.contains(where: { $0.code == cause.code })
            {
                eventLogOutages.append(cause)
            }
            return
        }
        clusters.update(cluster, default: ClusterCauses()) { recorded in
            switch role {
            case .hold: for node in nodes { recorded.findingByHeldNode[node] = index }
            case .deletion:
                for group in symptom.groups { recorded.findingByDeletedGroup[group] = index }
            case .fault, .blockedWork:
                if let foreign = symptom.foreignCluster {
                    recorded.findingByForeignCluster[foreign] = index
                }
                for node in nodes {
                    recorded.causesByNode.update(node, default: []) { causes in
                        if !causes.contains(cause) { causes.append(cause) }
                    }
                }
                for group in symptom.groups
                where !cause.isPlanned && recorded.findingByImpairedGroup[group] == nil {
                    recorded.findingByImpairedGroup[group] = index
                }
            case .outageOfManagers: recorded.outages.append(cause)
            case .independent: break
            }
        }
    }

    /// These symptoms are only notices, but they explain other notices.
    private mutating func recordMissingMembers(_ symptom: Symptom, inFinding index: Int) {
        guard let cluster = symptom.cluster else { return }
        clusters.update(cluster, default: ClusterCauses()) { recorded in
            switch symptom.condition {
            case .node(_, .removedByOthers), .node(_, .needsRequestToRejoin):
                recorded.findingOfFormerMember = index
            case .group(_, .tooFewVoters):
                for group in symptom.groups { recorded.findingByTooSmallGroup[group] = index }
            default: break
            }
        }
    }

    // MARK: The rows of the table

    private func explanationByOutage(of symptom: Symptom, _ recorded: ClusterCauses) -> Explanation?
    {
        let outages = eventLogOutages + recorded.outages
        let outage = outages.first { symptom.code.follows(fromOutage: $0.code) }
        return outage.map { .attributing(symptom, to: $0.finding) }
    }

    private static func explanationByHold(of symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation?
    {
        guard symptom.severity == .planned else { return nil }
        let holds = symptom.involvedNodes.compactMap { recorded.findingByHeldNode[$0] }
        return holds.first.map { .attributing(symptom, to: $0) }
    }

    /// Adds the symptom to an earlier finding about data of the same foreign cluster, because one
    /// wrong backup may have been restored on several nodes. The symptom's nodes stay unexplained,
    /// so that the finding names them as causes too.
    private static func explanationBySameForeignData(of symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation?
    {
        let finding = symptom.foreignCluster.flatMap { recorded.findingByForeignCluster[$0] }
        return finding.map { Explanation(finding: $0, unexplainedNodes: symptom.nodesToExplain) }
    }

    private static func explanationByDeletedGroups(of symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation?
    {
        let deletions = symptom.groups.compactMap { recorded.findingByDeletedGroup[$0] }
        guard deletions.count == symptom.groups.count else { return nil }
        return deletions.first.map { Explanation(finding: $0) }
    }

    private static func explanationOfMissingMembers(_ symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation?
    {
        let finding: Int?
        switch symptom.condition {
        case .node(_, .removedByOthers):
            let causes = symptom.nodes.compactMap {
                recorded.causesByNode[$0]?.first(where: \.code.isAboutIdentityOrData)
            }
            finding = causes.count == symptom.nodes.count ? causes.first?.finding : nil
        case .group(_, .tooFewVoters(_, _, _, let newVoter, _)):
            let nextVoters = newVoter.map { [$0] } ?? symptom.awaitedNodes
            let faults = nextVoters.compactMap { recorded.causesByNode[$0]?.first }
            finding = faults.first?.finding ?? recorded.findingOfFormerMember
        case .group(_, .noSpareVoter):
            let findings = symptom.groups.compactMap { recorded.findingByTooSmallGroup[$0] }
            finding = findings.count == symptom.groups.count ? findings.first : nil
        default: finding = nil
        }
        return finding.map { .attributing(symptom, to: $0) }
    }

    private static func explanationByFaults(of symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation
    {
        switch symptom.code.causalRole {
        case .fault where symptom.code == .serverDown && !symptom.awaitedNodes.isEmpty:
            explanation(ofWaitingServer: symptom, recorded)
        case .fault where symptom.nodes.isEmpty: explanation(ofGroupFault: symptom, recorded)
        case .fault where !symptom.unreachedNodes.isEmpty:
            explanation(ofBrokenLink: symptom, recorded)
        case .fault: explanation(ofNodeFault: symptom, recorded)
        case .blockedWork: explanation(ofBlockedWork: symptom, recorded)
        case .outageOfManagers, .hold, .deletion, .independent: .attributing(symptom, to: nil)
        }
    }

    private static func explanation(ofWaitingServer symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation
    {
        let causes = symptom.awaitedNodes.flatMap { recorded.causesByNode[$0] ?? [] }
        return .attributing(symptom, to: causes.first { !$0.isPlanned }?.finding)
    }

    private static func explanation(ofGroupFault symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation
    {
        let findings = symptom.groups.compactMap { recorded.findingByImpairedGroup[$0] }
        let isEveryGroupExplained = findings.count == symptom.groups.count
        return .attributing(symptom, to: isEveryGroupExplained ? findings.first : nil)
    }

    /// Explains a broken link by an unplanned fault at either end. If there is such a fault, the
    /// explanation lists no nodes. The reporting node may be healthy, so the link must not be
    /// recorded as a cause of that node's later symptoms.
    private static func explanation(ofBrokenLink symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation
    {
        let causes = likeliestUnplannedCauses(of: symptom, recorded)
        let cause = causes.first { $0.code == .networkPartition } ?? causes.first
        return cause.map { Explanation(finding: $0.finding) } ?? .attributing(symptom, to: nil)
    }

    /// Explains a fault by earlier causes on its nodes. The fault becomes an effect only if every
    /// node has such a cause, so that no second cause is hidden. A symptom of severity `trouble` or
    /// `loss` is never listed under a planned outage, whose finding says that nobody has to act.
    private static func explanation(ofNodeFault symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation
    {
        let causes = symptom.nodes.map {
            (node: $0, cause: likeliestCause(among: recorded.causesByNode[$0], for: symptom))
        }
        let contributingFindings = causes.compactMap(\.cause).filter {
            !$0.isPlanned || symptom.severity > .trouble
        }.map(\.finding)
        let unexplained = causes.filter { $0.cause == nil }.map(\.node)
        guard unexplained.isEmpty, let finding = contributingFindings.first else {
            return Explanation(
                contributingFindings: contributingFindings,
                unexplainedNodes: unexplained.isEmpty ? symptom.nodes : unexplained)
        }
        return Explanation(
            finding: finding, contributingFindings: contributingFindings,
            explainedNodes: causes.filter { $0.cause?.finding == finding }.map(\.node))
    }

    private static func explanation(ofBlockedWork symptom: Symptom, _ recorded: ClusterCauses)
        -> Explanation
    {
        if let cause = likeliestUnplannedCauses(of: symptom, recorded).first {
            return .attributing(symptom, to: cause.finding)
        }
        let lacksEvidence = symptom.refusal?.code.remedy == .evidence
        let findings = symptom.groups.compactMap { recorded.findingByImpairedGroup[$0] }
        return .attributing(symptom, to: lacksEvidence ? findings.first : nil)
    }

    // MARK: Causes on a node

    private static func likeliestUnplannedCauses(
        of symptom: Symptom, _ recorded: ClusterCauses
    ) -> [Cause] {
        symptom.involvedNodes
            .compactMap { likeliestCause(among: recorded.causesByNode[$0], for: symptom) }
            .filter { !$0.isPlanned }
    }

    /// The likeliest cause of the symptom among those on one node; nil if none can have this effect.
    private static func likeliestCause(among causes: [Cause]?, for symptom: Symptom) -> Cause? {
        let possible = (causes ?? []).filter { canFollow(symptom, from: $0) }
        let unplanned = possible.filter { !$0.isPlanned }
        return unplanned.first { $0.alarmedNodeCount == 0 } ?? unplanned.first ?? possible.first
    }

    private static func canFollow(_ symptom: Symptom, from cause: Cause) -> Bool {
        if cause.code.isAboutIdentityOrData { return symptom.code != .diskFull }
        if symptom.code.causalRole == .blockedWork {
            return !cause.code.isAlarm || symptom.refusal?.code != .floor
        }
        if cause.code == symptom.code { return symptom.code != .engineAlarm }
        // An alarm of many nodes does not explain why only some of them fail.
        if cause.alarmedNodeCount > symptom.nodes.count, symptom.severity != .loss { return false }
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

    /// Whether a server can have this problem and still vote.
    fileprivate var isAlarm: Bool { self == .diskFull || self == .engineAlarm }

    /// Whether the outage causes symptoms with this code. A log that is full, or whose clock is
    /// behind, has no recent records, so all managers and agents seem silent.
    fileprivate func follows(fromOutage outage: FindingCode) -> Bool {
        switch self {
        case .decisionsLate: true
        case .clockBehind: outage == .clockBehind
        case .noManager: [.logFull, .kafkaFault, .clockBehind, .noManager].contains(outage)
        case .nodesSilent, .leaderUnknown: [.logFull, .kafkaFault, .clockBehind].contains(outage)
        default: false
        }
    }
}

extension Symptom {
    fileprivate var nodesToExplain: [NodeID] { failingNodes.isEmpty ? nodes : failingNodes }

    /// The nodes on which the cause of this symptom can lie.
    fileprivate var involvedNodes: [NodeID] { nodesToExplain + unreachedNodes }

    /// A learner that has neither an agent nor a server is harmless until a join needs its slot.
    fileprivate var isAbsentLearner: Bool {
        if case .node(_, .neverHeard) = condition { !advice.isEmpty } else { false }
    }

    fileprivate var foreignCluster: String? { code == .foreignData ? refusal?.text : nil }

    fileprivate var unreachedNodes: [NodeID] { reportedProblem?.unreached ?? [] }
}
