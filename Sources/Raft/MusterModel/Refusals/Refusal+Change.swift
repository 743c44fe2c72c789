// Why a change waits or has failed.

extension MembershipRule {
    fileprivate static let learners = Self(
        "4.5", "the engine and the policy limit the number of learners in a group",
        \Policy.learnersMax)
    fileprivate static let copies = Self(
        "4.7", "the policy limits the number of copies at a time", \Policy.concurrentSyncsMax)

    fileprivate static let transfer = Self(
        "6.11",
        "a transfer of leadership is not repeated after another node became leader, or after "
            + Refusal.length(Policy.transferRequestMax))
}

extension Refusal {
    // MARK: Turns and places

    package static let learnerSlot = RefusalReason(.learnerSlot, .learners) {
        (place, holders: [NodeID], slots: Int) in
        "\(place) allows \(counted(slots, "learner"))"
            + (holders.isEmpty ? "" : "; taken by \(list(holders))")
    }

    package static let lastLearnerSlot = RefusalReason(.learnerSlot, text: "readonly", .learners) {
        (place, holders: [NodeID], slots: Int) in
        "\(place) allows \(counted(slots, "learner")), and a readonly node cannot take the last place"
            + (holders.isEmpty ? "" : "; taken by \(list(holders))")
    }

    package static let learnerQueue = RefusalReason(.learnerSlot, text: "queue", .learners) {
        (place, next: NodeID, slots: Int) in
        "\(place) allows \(counted(slots, "learner")), and \(next) is next"
    }

    /// - Parameter source: the node that provides the copies; nil if the whole cluster has the limit.
    package static let syncSlot = RefusalReason(.syncSlot, .copies) {
        (_, nodes: [NodeID], limit: UInt32, source: String?) in
        let copies = limit == 1 ? "1 copy" : "\(limit) copies"
        let names = nodes.enumerated().filter { !nodes.prefix($0.offset).contains($0.element) }
        return
            (source.map { "\($0) provides only \(copies) at a time" }
            ?? "the cluster allows \(copies) at a time")
            + (names.isEmpty ? "" : "; in progress: \(list(names.map(\.element)))")
    }

    package static let busy = RefusalReason(
        .busy, .init("6.1", "a node has one change at a time")
    ) { (_, nodes: [NodeID], began: Timestamp?, age: Duration?, change: String) in
        underWay(nodes, change, since: began, for: age)
    }

    package static let slotTaken = RefusalReason(
        .slotTaken,
        .init(
            "4.3", "a group keeps its minimum number of voters, also when all its changes are done")
    ) { (_, node: NodeID) in "\(node) is being removed as a voter, and that must end first" }

    package static let allVotersNeeded = RefusalReason(
        .allVotersNeeded,
        .init(
            "1.9", "this engine accepts no new member while one of its voters cannot be reached")
    ) { (place, away: [NodeID]) in
        "\(place) accepts new members only while all voters are healthy; not healthy: \(list(away))"
    }

    package static let noSpare = RefusalReason(
        .noSpare,
        .init(
            "4.7",
            "a copy that stops the writes of its group starts only if one more voter may fail")
    ) { (place, away: [NodeID], healthy: Int, voters: Int, needed: UInt32) in
        "a copy stops all writes of \(place), so it needs a spare voter: \(healthy) of \(voters) "
            + "voters are healthy and \(needed) are needed; not healthy: \(list(away))"
    }

    package static let waitingForPartner = RefusalReason(
        .waitingForPartner,
        .init(
            "6.5",
            "a group of one voter gets two new voters in direct succession, because two voters "
                + "tolerate no failure")
    ) { (place, partner: NodeID) in
        "\(place) waits for \(partner), because both new voters are promoted together"
    }

    // MARK: Failures

    package static let attemptsUsedUp = RefusalReason(
        .attemptsUsedUp,
        .init("5.6", "the policy limits the number of attempts of a command", \Policy.attemptsMax)
    ) { (_, node: NodeID, attempts: UInt32, command: String) in
        "the command to \(deed(of: command, for: node)) failed \(counted(attempts, "time"))"
    }

    package static let commandRejected = RefusalReason(
        .commandRejected,
        .init("5.6", "a command that an agent rejects permanently is not repeated")
    ) { (_, node: NodeID, _: UInt32, command: String) in
        "the command to \(deed(of: command, for: node)) was rejected"
    }

    package static let logCompactedDuringSync = RefusalReason(
        .logCompactedDuringSync,
        .init(
            "6.3",
            "a copy must reach the first entry that the leader still has; Muster copies at most three "
                + "times")
    ) { (place, node: NodeID, attempts: UInt32, end: UInt64, first: UInt64) in
        "the copy on \(node) ends at entry \(end), but the log of \(place) begins at entry "
            + "\(first); it was copied \(counted(attempts, "time"))"
    }

    package static let catchUpTimeout = RefusalReason(
        .catchUpTimeout,
        .init("6.6", "a learner without progress loses its place", \Policy.catchUpTimeout)
    ) { (place, node: NodeID, limit: Duration) in
        "\(node) made no progress in \(place) for \(length(limit))"
    }

    package static let hasNotAddedItself = RefusalReason(
        .catchUpTimeout, text: "start",
        .init("6.15", "a server that votes at once has to join after its start", \Policy.startLimit)
    ) { (place, node: NodeID, limit: Duration) in
        "the server of \(node) has not added itself to \(place) within \(length(limit))"
    }

    /// An ending without a cause. Earlier releases wrote it, and the fold keeps it for past proposals.
    package static let superseded = RefusalReason(.superseded) { (place, node: NodeID) in
        EndingCause.unrecorded.sentence(node, in: place)
    }

    package static let ended = RefusalReason(.superseded) {
        (place, node: NodeID, cause: EndingCause) in
        cause.sentence(node, in: place)
    }

    /// The text is the id of a later request, or `approved` for a proposal.
    package static let supersededBy = RefusalReason(.superseded) {
        (_, _: NodeID?, what: String) in
        what == "approved" ? "it was already approved" : "the request \(what) has ended it"
    }

    package static let nodeReplaced = RefusalReason(.nodeReplaced) { (_, node: NodeID) in
        "\(node) came back with another disk during the change"
    }

    package static let noReplacement = RefusalReason(
        .noReplacement,
        .init(
            "6.12",
            "the replacement is a replica that has the groups, or else a voter that waits to join")
    ) { (_, node: NodeID) in
        "no node can replace \(node): no replica has its groups, and no voter waits to join"
    }

    package static let othersUnhealthy = RefusalReason(
        .othersUnhealthy,
        .init(
            "6.12",
            "a healthy voter leaves only if its replacement can be promoted immediately afterwards")
    ) { (place, node: NodeID, away: [NodeID]) in
        "if \(node) left \(place), its replacement could not be promoted; not healthy: \(list(away))"
    }

    /// - Parameter why: what the agent of the successor reports.
    package static let cannotStart = RefusalReason(
        .notSeeded,
        .init(
            "6.14", "a member that still runs is replaced only by a node that can start its server")
    ) { (_, successor: NodeID, node: NodeID, why: String) in
        "\(node) still runs, and \(successor) could not start its server: \(why)"
    }

    package static let lapsed = RefusalReason(.lapsed, .transfer) {
        (place, node: NodeID, limit: Duration) in
        "the request to make \(node) the leader of \(place) expired after \(length(limit))"
    }

    package static let otherLeader = RefusalReason(.otherLeader, .transfer) {
        (place, leader: NodeID, node: NodeID, term: Term) in
        "\(leader) became the leader of \(place) in term \(term), not \(node)"
    }

    /// What a command does, in words. A refusal records only the command's name.
    private static func deed(of command: String, for node: NodeID) -> String {
        switch command {
        case "addMember": "add \(node)"
        case "promoteMember": "make \(node) a voter"
        case "demoteMember": "make \(node) a learner"
        case "removeMember": "remove \(node)"
        case "syncGroup": "copy the data to \(node)"
        case "startMember": "start the server of \(node)"
        case "stopMember": "stop the server of \(node)"
        case "prepareNode": "clear the disk of \(node)"
        case "updateAddress": "correct the address of \(node)"
        case "transferLeadership": "transfer the leadership for \(node)"
        default: "run \(command) for \(node)"
        }
    }
}
