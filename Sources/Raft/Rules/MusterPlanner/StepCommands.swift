internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Makes the command of a step, together with the proofs that allow it.
struct StepCommands: PlannerComponent {
    let context: SeatContext

    init(_ context: SeatContext) { self.context = context }

    /// The data losses that an operator has accepted for this node. Losses accepted for a replaced
    /// member do not apply to its successor.
    var risksAcceptedForNode: AcceptedRisks {
        options.diskOfOwningChange.node == node ? options.diskOfOwningChange.risks : AcceptedRisks()
    }

    /// Rule 4.12: returns `risks` without the override `protected`, because the copies on a former
    /// disk can be given up only by naming their groups. If the change's disk was already cleared
    /// under that override, the result names the groups that were lost with it.
    private func lossesAcceptedByName(_ risks: AcceptedRisks) -> AcceptedRisks {
        guard risks.overridesProtection else { return risks }
        let destroyed = (nodes[node]?.lastCopies?.givenUp ?? [])
            .filter { $0.store == options.diskOfOwningChange.store }
            .flatMap(\.groups).flatMap(\.names)
        return AcceptedRisks(groups: risks.groups).joined(with: AcceptedRisks(groups: destroyed))
    }

    /// The proof of a change of the seat's group.
    ///
    /// - Throws: the refusal if the change is not allowed now.
    func prove(_ change: Proof.Change, of subject: NodeID) throws(RefusalError) -> Proof {
        let proof = QuorumProver(situation).prove(
            change, of: subject, in: observedGroup.id, askedBy: node, overrides: options.overrides)
        if let refusal = proof.refusal { throw RefusalError(refusal, [proof]) }
        return proof
    }

    /// Proves a change of the members, and issues its command to the leader's agent.
    func verdictChangingMembers(_ change: Proof.Change, _ action: Command.Action)
        throws(RefusalError) -> Verdict
    {
        try verdictIssuingCommandToLeader(
            action, within: policy.changeLimit, prove(change, of: node))
    }

    /// Issues a command to the leader's agent. The agent executes it only if the leader, the term
    /// and the configuration are still those of the proof.
    func verdictIssuingCommandToLeader(
        _ action: Command.Action, within limit: Duration, _ proof: Proof
    )
        throws(RefusalError) -> Verdict
    {
        guard let leader = observedGroup.leader, let leaderReport = observedGroup.latestLeaderReport
        else { throw RefusalError(.noLeader(in: group, nil), [proof]) }
        // When a group of one adds its second voter, require only one active voter, because the
        // leader cannot reach the new voter before it is added.
        let addsSecondVoter = proof.change == .addVoter && proof.voters.count == 1
        let require = Command.Require(
            leader: leader.node, term: leaderReport.term, version: leaderReport.view.version,
            activeAfterMin: addsSecondVoter ? 1 : proof.neededAfter)
        let command = makeCommand(action, for: leader, within: limit, require)
        return .act(NonEmptyEvents(.command(.issued(command, proofs: [proof]))))
    }

    /// Issues a command to the node's own agent.
    func verdictCommandingNode(_ action: Command.Action, within limit: Duration, _ proofs: [Proof])
        throws(RefusalError) -> Verdict
    {
        guard let nodeState = nodes[node], nodeState.identity.store == store,
            situation.hasRecentHeartbeat(node),
            !nodeState.stopAnnounced, cluster.refusalIfForeignData(nodeState) == nil,
            nodeState.conflict == nil
        else { throw RefusalError(.nodeDown(in: group, node)) }
        let command = makeCommand(action, for: nodeState.identity, within: limit)
        return .act(NonEmptyEvents(.command(.issued(command, proofs: proofs))))
    }

    /// Issues a command to the node's own agent that affects all groups of the node. Each group
    /// needs a proof.
    func verdictCommandingWholeNode(_ change: Proof.Change, _ action: Command.Action)
        throws(RefusalError)
        -> Verdict
    {
        let departingDisk = options.diskOfOwningChange.withDisk(node, on: store)
        try throwIfRefused(ProtectedCopies(situation).refusalToIssueCommand(for: departingDisk))
        let proofs = groupsOfNode.map {
            QuorumProver(situation)
                .prove(change, of: node, in: $0, askedBy: node, overrides: options.overrides)
        }
        for proof in proofs {
            if let refusal = proof.refusal { throw RefusalError(refusal, [proof]) }
        }
        return try verdictCommandingNode(action, within: policy.startLimit, proofs)
    }

    func makeCommand(
        _ action: Command.Action, for executor: NodeIdentity, within limit: Duration,
        _ require: Command.Require? = nil
    ) -> Command {
        var command = Command(
            action: action, group: group, node: node, store: store, executor: executor,
            require: require, notAfter: now + limit, attempt: step.attempt)
        command.wipes = action == .prepareNode && options.wipesDisk
        let givenUp = nodes.look(node) { $0.lastCopies?.risks } ?? nil
        if [.stopMember, .prepareNode, .removeMember].contains(action) {
            command.risks = options.diskOfOwningChange.risks.joined(
                with: givenUp ?? SecondMemberCopies(context)?.acceptedRisks ?? AcceptedRisks())
            // Rule 4.12: the override `protected` does not apply to a former disk. An operator has
            // to name each group whose last copy may be lost.
            if nodes.look(node, { $0.identity.store != store }) == true {
                command.risks.overridesProtection = false
            }
        } else if case .startMember = action {
            // Pass the accepted losses along, because starting on a new disk may make the engine
            // drop the copies on the former disk.
            command.risks = lossesAcceptedByName(
                risksAcceptedForNode.joined(with: givenUp ?? AcceptedRisks()))
        }
        command.incarnation = group.flatMap { groups[$0]?.incarnation }
        return command
    }

    /// The groups of which the node is, was or may be a member. Only these need a proof, out of
    /// possibly thousands.
    private var groupsOfNode: [GroupID] {
        let nodeState = nodes[node]
        return groups.keys.enumerated().compactMap { index, name in
            let mayBeMember = groups.look(at: index) { $0.configuration == nil || $0.has(node) }
            let wasMember = seats[node, name].map { !$0.want.isEntry || $0.step.added } ?? false
            return mayBeMember || wasMember || nodeState?.listed(name) != nil ? name : nil
        }
    }
}
