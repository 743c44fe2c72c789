// What an engine cannot tell, and the groups that it places itself.

extension MembershipRule {
    fileprivate static let protection = Self(
        "4.10",
        "no removal, stop, hold or wipe may cost a protected group its majority or its last copy")
}

extension Refusal {
    package static let evidenceMissing = RefusalReason(
        .evidenceMissing,
        .init("2.9", "Muster does nothing that rests on a value which the engine cannot tell")
    ) { (place, node: NodeID, value: String) in
        value == MissingEvidence.Value.contactAge.rawValue
            ? "the leader of \(place) cannot tell whether it still reaches \(node), so only a request removes it"
            : "the engine of \(place) cannot tell which members have caught up; change \(node) with its own tools. "
                + "Check there first that the new voters have the leader's data, and remove a learner that does not catch up"
    }

    package static let protectedQuorum = RefusalReason(
        .protectedQuorum, .protection, override: .protected
    ) {
        (_, node: NodeID, names: String) in
        names.isEmpty
            ? "the server of \(node) runs, but no agent tells which protected groups it has; "
                + "wait if its agent has just started, and otherwise start or repair that agent"
            : "without \(node), too few copies of these protected groups work: \(names)"
    }

    package static let protectedCopy = RefusalReason(
        .protectedCopy, .protection, override: .protected
    ) {
        (_, node: NodeID, names: String) in
        "these protected groups cannot do without their copy on \(node): \(names)"
    }

    /// The number is that of the harms which take a majority. It tells this reason from the next two.
    package static let losesMajority = RefusalReason(.protectedQuorum, .protection) {
        (_, node: NodeID, _: Int, harms: String) in
        "without \(node), \(harms). Wait until the other copies work. To accept this, name each group "
            + "that would lose its majority, or its kind, with --risk-group"
    }

    package static let shortOfCopies = RefusalReason(
        .protectedQuorum, .protection, override: .protected
    ) { (_, node: NodeID, _: Int, harms: String) in "without \(node), \(harms)" }

    package static let losesCopy = RefusalReason(
        .protectedCopy, .protection, override: .protected
    ) { (_, node: NodeID, _: Int, harms: String) in "without \(node), \(harms)" }

    /// The number is 1, which tells this reason from the one before.
    package static let missesCopy = RefusalReason(
        .protectedCopy, .init("4.12", "only a person gives up the last copy of a protected group")
    ) { (_, node: NodeID, _: Int, groups: String) in
        "\(node) has started with another disk, and its earlier disk has the last copy of \(groups). If "
            + "that disk is only not mounted, stop the server and the agent, mount it, and start both"
    }

    package static let copiesPending = RefusalReason(
        .copiesPending,
        .init("4.13", "a change waits while the engine makes up the copies of a protected group")
    ) { (_, groups: String) in "the engine is still making copies of \(groups)" }

    package static let copiesMissing = RefusalReason(
        .copiesMissing,
        .init("4.13", "a removal is done only if the protected groups have their copies")
    ) { (_, node: NodeID, groups: String) in
        "\(node) has been removed, but copies of \(groups) are missing. "
            + "`muster status` shows what they lack"
    }

    package static let vetoed = RefusalReason(
        .vetoed, .init("4.11", "a server stops only if the engine's own check agrees")
    ) { (_, node: NodeID, why: String) in
        "the engine's own check does not let \(node) stop: \(why)"
    }

    package static let reconciled = RefusalReason(.changeNotPermitted, text: "reconciles") {
        place in
        "the engine changes the members of \(place) by itself, so Muster does not; switch the engine's "
            + "reconciliation off"
    }

    /// Whether its reason is `reconciled`.
    package var isOfReconciliation: Bool { Self.reconciled.isReason(of: self) }

    /// The refusal that names all harms; nil if the request accepts each of them.
    package static func of(_ harms: [Harm], without node: NodeID, accepting risks: AcceptedRisks)
        -> Refusal?
    {
        let effects = harms.filter { !risks.covers($0) }.map(\.effect)
        let majorities = effects.count { $0 == .majority }
        if majorities > 0 { return losesMajority(node, majorities, harms.sentence) }
        if effects.contains(.loss) { return losesCopy(node, 0, harms.sentence) }
        return effects.isEmpty ? nil : shortOfCopies(node, 0, harms.sentence)
    }
}
