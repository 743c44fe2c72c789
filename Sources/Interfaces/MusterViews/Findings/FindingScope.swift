package import MusterFindings

/// The clusters in which a kind of finding occurs.
package enum FindingScope: Sendable {
    /// It occurs in lists or in the log, and its guide fits wherever else it occurs.
    case general
    case onlyRaft
    /// Its guide is about Raft clusters, and lists have another one.
    case differs(inList: FindingGuide)
}

extension FindingCode {
    package var scope: FindingScope {
        switch self {
        case .approvalWaits, .clockBehind, .dataAway, .dataUnconfirmed, .decisionsLate, .drained,
            .inputsLost, .inputsRejected, .journalDamaged, .kafkaFault, .listSuspended, .logFull,
            .logSettings, .managerWarning, .noManager, .noReadyMember, .nodeDisplaced,
            .nodeUnannounced, .paused:
            .general
        case .addressWrong, .agentSilent, .copiesMissing, .dataCorrupt, .decisionTooLarge,
            .diskFull, .diskStaysFull, .engineAlarm, .foreignData, .fragileGroup, .groupGone,
            .leaderUnknown, .leaderUnstable, .majorityLost, .networkPartition, .noServer,
            .nodeAvoided, .nodeWarning, .removalsSuspended, .reportContradicted, .separateGroup,
            .serverDown, .serverSilent, .serverUnobserved, .tooFewVoters, .voterUnhealthy,
            .voterUnstable, .weakerProof, .wrongServer:
            .onlyRaft
        case .changeStuck:
            .differs(
                inList: FindingGuide(
                    meaning: "A copy fails, or shows no progress.",
                    risk: "the node does not get the data, and so no traffic",
                    action: "Remove the cause that the finding names. Muster tries a failed copy "
                        + "again by itself. `muster retry NODE --cluster NAME` orders a copy "
                        + "again at once."))
        case .diskLost:
            .differs(
                inList: FindingGuide(
                    meaning: "A member has started without its data.",
                    risk: "it gets no traffic, and is no source, until it has copied the data "
                        + "again",
                    action: "Mount the right disk if it still exists. Otherwise the node copies "
                        + "the data: by itself if the policy allows that, or with the command "
                        + "in the finding."))
        case .duplicateNode:
            .differs(
                inList: FindingGuide(
                    meaning: "Two processes use the name of one node, for example after a machine "
                        + "was cloned. The one that is still heard keeps the name.",
                    risk: "the other process is no member, and gets no traffic",
                    action: "Stop the wrong process, or give it a name of its own."))
        case .held:
            .differs(
                inList: FindingGuide(
                    meaning: "Somebody works on a node, and Muster leaves it alone.",
                    risk: "the node is not removed if it stays down",
                    action: "Wait for the end of the hold. Anybody can end it with `muster "
                        + "release NODE --claim ID --cluster NAME`."))
        case .lastCopyMissing:
            .differs(
                inList: FindingGuide(
                    meaning: "No member has the data.",
                    risk: "the data exists only on an earlier disk, so keep that disk; Muster "
                        + "waits for your decision",
                    action: "Start a node with that disk if it still exists. Then say whose data "
                        + "counts, with `muster adopt --identity-of NODE --cluster NAME`."))
        case .memberDown:
            .differs(
                inList: FindingGuide(
                    meaning: "A member is down: an event has said so, or its heartbeats have "
                        + "stopped.",
                    risk: "the other members get its traffic",
                    action: "Start the node again. Otherwise Muster removes it after its delay, "
                        + "which `muster removals --cluster NAME` shows."))
        case .nodeOutside:
            .differs(
                inList: FindingGuide(
                    meaning: "A node is no member, and will not become one by itself. For example, "
                        + "it has data of its own, or it is not listed.",
                    risk: "the node gets no traffic",
                    action: "`muster add NODE --cluster NAME` lets it join, and a copy may "
                        + "overwrite its data. `muster adopt --identity-of NODE --cluster NAME` "
                        + "keeps that data. Otherwise stop the node."))
        case .nodesSilent:
            .differs(
                inList: FindingGuide(
                    meaning: "More members are missing than up, or none is up. The machines may be "
                        + "down, or only cut off from the log.",
                    risk: "Muster removes no member for being down meanwhile",
                    action: "Check the machines, and their way to the log. Start the members "
                        + "again, or start new nodes in their place."))
        case .removalBlocked:
            .differs(
                inList: FindingGuide(
                    meaning: "A member has asked to leave, but a rule forbids that. Usually it has "
                        + "the last copy of the data.",
                    risk: "the node stays a member",
                    action: "Start another node, and let it copy the data. The finding has the "
                        + "request that accepts the loss instead."))
        }
    }

    /// Nil if the code does not occur in lists or in the log.
    package var guideForLists: FindingGuide? {
        switch scope {
        case .general: guide
        case .onlyRaft: nil
        case .differs(let inList): inList
        }
    }

    /// Nil if `guideForLists` says everything.
    package var guideForRaft: FindingGuide? {
        switch scope {
        case .general: nil
        case .onlyRaft, .differs: guide
        }
    }

    /// The paragraphs of `muster help CODE`.
    package var helpText: String {
        switch scope {
        case .general, .onlyRaft: guide.text
        case .differs(let inList):
            "In a list: \(inList.text)\n\nIn a Raft cluster: \(guide.text)"
        }
    }
}
