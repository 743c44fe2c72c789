/// The kind of a finding. Programs and alerts rely on these words, so they never change.
///
/// Causes are declared before their effects: a symptom is never the effect of one with a later
/// code. `FindingGuide` in `MusterViews` explains each code to operators.
package enum FindingCode: String, CaseIterable, Sendable {
    // Muster's own log and managers
    case journalDamaged, inputsLost, logFull, kafkaFault, clockBehind, noManager, decisionsLate
    case inputsRejected, decisionTooLarge, logSettings, managerWarning
    // What operators have asked for
    case held, drained, paused, approvalWaits, listSuspended
    // The identity and the data of a node
    case duplicateNode, separateGroup, foreignData, lastCopyMissing, diskLost
    case nodeUnannounced, nodeDisplaced, dataAway, dataUnconfirmed
    // Agents
    case wrongServer, serverUnobserved, nodesSilent, memberDown, agentSilent
    // Servers and their network
    case dataCorrupt, diskFull, addressWrong, serverDown, serverSilent, networkPartition,
        engineAlarm
    case reportContradicted
    // Groups
    case groupGone, majorityLost, leaderUnknown, voterUnhealthy, voterUnstable, leaderUnstable
    case copiesMissing
    // Lists
    case noReadyMember
    // Muster's work
    case removalsSuspended, removalBlocked, changeStuck, nodeAvoided, diskStaysFull
    // Facts that are worth knowing
    case nodeOutside, tooFewVoters, fragileGroup, weakerProof, nodeWarning, noServer

    /// What a symptom can cause, and what it can follow from. `KnownCauses` has the rules.
    enum CausalRole {
        /// Managers cannot decide, for one cluster or for all clusters.
        case outageOfManagers
        /// An operator has announced work on a node, so outages of that node are planned.
        case hold
        /// A group was deleted, which explains why no agent reports on the group.
        case deletion
        /// Something is broken on the symptom's nodes or in its groups.
        case fault
        /// Muster's own work waits for the symptom's nodes or groups.
        case blockedWork
        /// The symptom causes nothing, and follows from no fault.
        case independent
    }

    var causalRole: CausalRole {
        switch self {
        case .journalDamaged, .inputsLost, .logFull, .kafkaFault, .clockBehind, .noManager,
            .decisionsLate:
            .outageOfManagers
        case .held: .hold
        case .groupGone: .deletion
        case .duplicateNode, .separateGroup, .foreignData, .lastCopyMissing, .diskLost,
            .nodeDisplaced, .dataAway, .wrongServer,
            .serverUnobserved, .nodesSilent, .memberDown, .agentSilent, .dataCorrupt, .diskFull,
            .addressWrong, .serverDown, .serverSilent, .networkPartition, .engineAlarm,
            .reportContradicted,
            .majorityLost, .leaderUnknown, .voterUnhealthy, .voterUnstable, .leaderUnstable,
            .copiesMissing:
            .fault
        case .removalsSuspended, .removalBlocked, .changeStuck, .nodeAvoided, .diskStaysFull:
            .blockedWork
        case .inputsRejected, .decisionTooLarge, .logSettings, .managerWarning, .paused,
            .approvalWaits,
            .tooFewVoters, .fragileGroup, .weakerProof, .nodeWarning, .nodeOutside, .noServer,
            .listSuspended, .drained, .nodeUnannounced, .dataUnconfirmed, .noReadyMember:
            .independent
        }
    }
}
