package import MusterModel
internal import MusterState

/// What does an operator have to be told about a finding?
///
/// Each symptom has its own sentence and steps. Together they would repeat or contradict each other. The outline
/// chooses the effects that are worth a line, the steps that still apply once the cause is known, and the risk.
///
/// For example, two of three machines are off. The lost majority alone would advise to start their servers, as a
/// guess. The cause already says that, so the outline takes only the forced recovery from this effect.
package struct FindingOutline: Sendable {
    private let cause: Symptom
    private let nodes: [NodeID]
    private let effects: [Symptom]
    private let severity: Symptom.Severity

    /// The steps of an effect that a finding recommends. Its requests to Muster always apply.
    package struct StepChoice: Sendable {
        /// Whether work on a machine applies.
        package let includesHandwork: Bool
        /// Whether those steps apply that only search for the cause.
        package let includesGuesses: Bool
        /// The node whose return would make the requests unnecessary; nil if there is none.
        package let absentNode: NodeID?
    }

    /// What a finding puts at risk.
    package enum Risk: Equatable, Sendable {
        /// A group has no majority.
        case majorityLost
        /// A group works only if its silent voters do.
        case majoritySilent
        /// The engine refuses writes.
        case writesRefused
        /// These groups work, but one more failure would stop them.
        case noSpareVoter([GroupID])
        /// The risk that the cause has by itself.
        case ofCause
        case nothing
    }

    package init<Item>(of finding: Finding<Item>, by symptomOf: (Item) -> Symptom) {
        cause = symptomOf(finding.cause)
        nodes = finding.nodes
        effects = finding.effects.map(symptomOf)
        severity = finding.severity
    }

    /// Whether many agents are silent, and the remaining servers report that they have no majority.
    package var isConfirmedOutage: Bool { isOutageOfSilentNodes && !isLossUnknown }

    private var isOutageOfSilentNodes: Bool {
        cause.code == .nodesSilent && severity == .loss && !cause.isOfList
    }

    /// Whether the finding is an outage only because a majority is silent.
    private var isLossUnknown: Bool {
        let losses = ([cause] + effects).filter { $0.severity == .loss }
        return !losses.isEmpty && !losses.contains(where: \.isKnownLoss)
    }

    /// Whether the cause may have begun before its first sighting.
    package var mayBeOlder: Bool { cause.since == nil && cause.firstSighting != nil }

    private var isAboutSeveralLostDisks: Bool {
        if case .inferred(.lostData) = cause.condition { nodes.count > 1 } else { false }
    }

    private var hasKeptItsData: Bool {
        if case .inferred(.misplacedAgents) = cause.condition { true } else { false }
    }

    /// Whether the effect tells something that the other lines of the finding do not.
    package func lists(_ effect: Symptom) -> Bool {
        // A node whose server works is not removed, so its groups lose no copy.
        if case .copies(.leaveWithNode) = effect.condition, cause.code == .agentSilent {
            return false
        }
        return switch effect.code {
        // An inferred cause sums up the symptoms from which it was inferred.
        case .networkPartition: !cause.isInferred
        // It matters which of the silent nodes may have lost their servers too.
        case .memberDown: !cause.isInferred || effects.contains { $0.code == .agentSilent }
        case .diskLost: !isAboutSeveralLostDisks && !hasKeptItsData
        // The agent says the same as the cause, in its own words.
        case .wrongServer: cause.code != .foreignData
        // A node that is away takes no replicas or leaders anyway.
        case .nodeAvoided: ![.memberDown, .serverDown].contains(cause.code)
        case .fragileGroup: !([cause] + effects).contains { $0.code == .tooFewVoters }
        // A group without a majority is not changed anyway.
        case .removalsSuspended: !isOutageOfSilentNodes
        case .removalBlocked where effect.refusal?.code == .frozen: cause.code != .nodesSilent
        // Nobody expects a removal because of a mistake in the settings of an agent.
        case .removalBlocked where effect.refusal?.code == .stillInContact:
            ![.wrongServer, .serverUnobserved].contains(cause.code)
        default: true
        }
    }

    /// Which steps of the effect follow those of the cause; nil if none do.
    package func steps(of effect: Symptom) -> StepChoice? {
        // The displaced servers would end again if they were started first.
        if case .node(_, .hasDisplacedMajority) = cause.condition { return nil }
        // The cause has the step for all lost disks.
        if effect.code == .diskLost, isAboutSeveralLostDisks { return nil }
        if effect.code == .diskLost, hasKeptItsData {
            return StepChoice(includesHandwork: false, includesGuesses: false, absentNode: nil)
        }
        // Other nodes with the same restored data are accepted together with the first one.
        if effect.code == .foreignData, !cause.advice.isEmpty { return nil }
        let isOnlyWayToMoreVoters = effect.code == .tooFewVoters && cause.advice.isEmpty
        // These two causes only show the moment of one election.
        if effect.code == .leaderUnstable, [.leaderUnknown, .voterUnhealthy].contains(cause.code) {
            return StepChoice(includesHandwork: true, includesGuesses: true, absentNode: nil)
        }
        guard effect.severity <= .trouble || isOnlyWayToMoreVoters else { return nil }

        // An agent does not know that its node has the wrong data, so its advice may contradict that of the cause.
        let isOverruled =
            effect.reportedProblem != nil
            && (effect.code == .serverDown && cause.code == .diskLost
                || [.lastCopyMissing, .foreignData].contains(cause.code))
        // A forced recovery can lose writes, so the return of the other voters has to stand before it.
        let covered = nodes + effects.filter { !$0.awaitedNodes.isEmpty }.flatMap(\.nodes)
        let needsOtherNodes = effect.severity == .loss && !effect.nodes.allSatisfy(covered.contains)
        let absentNode: NodeID? =
            if case .node(let node, .down) = cause.condition { node } else { nil }
        return StepChoice(
            includesHandwork: !isOverruled, includesGuesses: needsOtherNodes, absentNode: absentNode
        )
    }

    package var risk: Risk {
        if cause.isOfList { return .ofCause }
        // The separate group accepts writes, and that is the danger.
        if case .node(_, .hasDisplacedMajority) = cause.condition { return .ofCause }
        switch severity {
        case .loss: return isLossUnknown ? .majoritySilent : .majorityLost
        case .writesRefused: return .writesRefused
        case .trouble, .planned, .notice: break
        }
        if takesVoterAway, !hasKeptItsData, case let groups = groupsWithoutSpareVoter,
            !groups.isEmpty
        {
            return .noSpareVoter(groups)
        }
        return severity < .notice || Self.noticesWithRisk.contains(cause.code) ? .ofCause : .nothing
    }

    /// The risks of other codes are those of a problem, which a notice does not have.
    private static let noticesWithRisk: [FindingCode] = [
        .held, .paused, .approvalWaits, .groupGone, .nodeAvoided, .nodeOutside, .tooFewVoters,
        .fragileGroup, .leaderUnstable, .noServer,
    ]

    /// Whether the only risk of the cause is that groups have one voter less.
    private var takesVoterAway: Bool {
        let codes: [FindingCode] = [
            .held, .diskLost, .memberDown, .serverDown, .serverSilent, .voterUnhealthy,
            .nodeOutside, .tooFewVoters, .changeStuck,
        ]
        return codes.contains(cause.code) || !cause.stoppedServers.isEmpty
    }

    private var groupsWithoutSpareVoter: [GroupID] {
        let symptoms = ([cause] + effects).filter { symptom in
            switch symptom.condition {
            case .group(_, .unhealthyVoters(let health, _, _)): health.toleratedFailures == 0
            case .group(_, .tooFewVoters(let count, _, _, _, _)): count <= 2
            default: false
            }
        }
        return symptoms.flatMap(\.groups).distinct
    }
}
