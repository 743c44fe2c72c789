/// The kind of a finding. Programs and alerts rely on these words, so they never change.
///
/// The order is that of causes and effects: a symptom can follow only from one that stands before it.
/// `FindingGuide` in `MusterViews` explains each code to operators.
package enum FindingCode: String, CaseIterable, Sendable {
    // Muster's own log and managers
    case journalDamaged, inputsLost, logFull, clockBehind, noManager, decisionsLate
    case decisionTooLarge, logSettings, managerWarning
    // What operators have asked for
    case held, paused, approvalWaits
    // The identity and the data of a node
    case duplicateNode, separateGroup, foreignData, lastCopyMissing, diskLost
    // Agents
    case wrongServer, serverUnobserved, nodesSilent, memberDown, agentSilent
    // Servers and their network
    case dataCorrupt, diskFull, addressWrong, serverDown, serverSilent, networkPartition,
        engineAlarm
    case reportContradicted
    // Groups
    case groupGone, majorityLost, leaderUnknown, voterUnhealthy, copiesMissing
    // Muster's work
    case removalsSuspended, removalBlocked, changeStuck, nodeAvoided
    // Facts that are worth knowing
    case tooFewVoters, fragileGroup, weakerProof, nodeWarning, nodeOutside, noServer

    /// How symptoms with this code relate to others.
    enum Role {
        /// It stops the decisions for its cluster, or for all clusters.
        case outageOfManagers
        /// It allows work on a node, and explains what that work causes.
        case hold
        /// It explains why nobody reports on its group.
        case deletion
        /// It impairs its nodes and groups. It follows from earlier symptoms only if they explain all
        /// its nodes, so that no second cause is hidden.
        case fault
        /// Work that waits for its nodes or groups. It follows from a fault of any of them.
        case blockedWork
        case independent
    }

    var role: Role {
        switch self {
        case .journalDamaged, .inputsLost, .logFull, .clockBehind, .noManager, .decisionsLate:
            .outageOfManagers
        case .held: .hold
        case .groupGone: .deletion
        case .duplicateNode, .separateGroup, .foreignData, .lastCopyMissing, .diskLost,
            .wrongServer,
            .serverUnobserved, .nodesSilent, .memberDown, .agentSilent, .dataCorrupt, .diskFull,
            .addressWrong, .serverDown, .serverSilent, .networkPartition, .engineAlarm,
            .reportContradicted,
            .majorityLost, .leaderUnknown, .voterUnhealthy, .copiesMissing:
            .fault
        case .removalsSuspended, .removalBlocked, .changeStuck, .nodeAvoided: .blockedWork
        case .decisionTooLarge, .logSettings, .managerWarning, .paused, .approvalWaits,
            .tooFewVoters, .fragileGroup, .weakerProof, .nodeWarning, .nodeOutside, .noServer:
            .independent
        }
    }
}
