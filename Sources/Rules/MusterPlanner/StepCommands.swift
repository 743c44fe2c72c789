internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Makes the command of a step, together with the proofs that allow it.
struct StepCommands: StepRule {
    let work: SeatWork

    init(_ work: SeatWork) { self.work = work }

    /// What a person has accepted for the disks of this node. A replacement accepts nothing for its successor.
    var risksOfNode: AcceptedRisks {
        terms.departureOfOwner.node == node ? terms.departureOfOwner.risks : AcceptedRisks()
    }

    /// The proof of a change of the seat's group.
    ///
    /// - Throws: the refusal if the change is not allowed now.
    func prove(_ change: Proof.Change, of subject: NodeID) throws(Obstacle) -> Proof {
        let proof = QuorumProver(situation).prove(
            change, of: subject, in: observed.id, askedBy: node, overrides: terms.overrides)
        if let refusal = proof.refusal { throw Obstacle(refusal, [proof]) }
        return proof
    }

    /// Proves a change of the members, and issues its command to the leader's agent.
    func changeMembers(_ change: Proof.Change, _ action: Command.Action) throws(Obstacle) -> Verdict
    {
        try forLeader(action, within: policy.changeLimit, prove(change, of: node))
    }

    /// Issues a command to the leader's agent. That agent carries it out only while the group is as in the proof.
    func forLeader(_ action: Command.Action, within limit: Duration, _ proof: Proof)
        throws(Obstacle) -> Verdict
    {
        guard let leader = observed.leader, let seen = observed.observation else {
            throw Obstacle(.noLeader(in: group, nil), [proof])
        }
        // The leader of a group of one cannot be in contact with the second voter before it is added.
        let isSecond = proof.change == .addVoter && proof.voters.count == 1
        let require = Command.Require(
            leader: leader.node, term: seen.term, version: seen.view.version,
            activeAfterMin: isSecond ? 1 : proof.neededAfter)
        let command = command(action, for: leader, within: limit, require)
        return .act(Events(.command(.issued(command, proofs: [proof]))))
    }

    /// Issues a command to the node's own agent.
    func forNode(_ action: Command.Action, within limit: Duration, _ proofs: [Proof])
        throws(Obstacle) -> Verdict
    {
        guard let known = nodes[node], known.identity.store == store, situation.isHeard(node),
            !known.stopAnnounced, cluster.refusalIfForeignData(known) == nil, known.conflict == nil
        else { throw Obstacle(.nodeDown(in: group, node)) }
        let command = command(action, for: known.identity, within: limit)
        return .act(Events(.command(.issued(command, proofs: proofs))))
    }

    /// Issues a command that affects all groups of the node to its own agent. Each group needs a proof.
    func forWholeNode(_ change: Proof.Change, _ action: Command.Action) throws(Obstacle) -> Verdict
    {
        let departure = terms.departureOfOwner.of(node, on: store)
        try refuse(ProtectedCopies(situation).refusalOfCommand(for: departure))
        let proofs = groupsOfNode.map {
            QuorumProver(situation)
                .prove(change, of: node, in: $0, askedBy: node, overrides: terms.overrides)
        }
        for proof in proofs {
            if let refusal = proof.refusal { throw Obstacle(refusal, [proof]) }
        }
        return try forNode(action, within: policy.startLimit, proofs)
    }

    func command(
        _ action: Command.Action, for executor: NodeIdentity, within limit: Duration,
        _ require: Command.Require? = nil
    ) -> Command {
        var command = Command(
            action: action, group: group, node: node, store: store, executor: executor,
            require: require, notAfter: now + limit, attempt: step.attempt)
        command.wipes = action == .prepareNode && terms.wipesDisk
        let givenUp = nodes.look(node) { $0.lastCopies?.risks } ?? nil
        if [.stopMember, .prepareNode, .removeMember].contains(action) {
            command.risks = terms.departureOfOwner.risks.joined(with: givenUp ?? AcceptedRisks())
            // Rule 4.12: the last copies on an earlier disk are given up only by their names.
            if nodes.look(node, { $0.identity.store != store }) == true {
                command.risks.overridesProtection = false
            }
        } else if case .startMember = action {
            // A start on a new disk may make the engine forget what the earlier disk had.
            command.risks = risksOfNode.joined(with: givenUp ?? AcceptedRisks())
        }
        command.incarnation = group.flatMap { groups[$0]?.incarnation }
        return command
    }

    /// The groups that have the node, had it when the change began, or may have it. There may be
    /// thousands of others.
    private var groupsOfNode: [GroupID] {
        let known = nodes[node]
        return groups.keys.enumerated().compactMap { index, name in
            let isOwn = groups.look(at: index) { $0.configuration == nil || $0.has(node) }
            let wasOwn = seats[node, name].map { !$0.want.isEntry || $0.step.added } ?? false
            return isOwn || wasOwn || known?.listed(name) != nil ? name : nil
        }
    }
}
