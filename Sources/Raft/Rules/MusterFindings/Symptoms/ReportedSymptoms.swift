internal import MusterCore
internal import MusterModel
internal import MusterSafety
internal import MusterState

/// Collects what agents report about their own nodes. Nodes with the same problem share a symptom.
struct ReportedSymptoms {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    /// The symptoms of the reported problems, the most important first.
    var all: [Symptom] {
        var found: [(problem: NodeProblem, nodes: [NodeID])] = []
        var indexByKey = SortedMap<String, Int>()
        for (node, nodeState) in state.nodes {
            for var problem in nodeState.problems where isWorthShowing(problem, on: node) {
                problem.advice = advice(on: problem, of: nodeState)
                let key = mergeKey(of: problem, on: node)
                if let index = indexByKey[key] {
                    found[index].nodes.append(node)
                    found[index].problem.since = [found[index].problem.since, problem.since]
                        .compactMap(\.self).min()
                } else {
                    indexByKey[key] = found.count
                    found.append((problem, [node]))
                }
            }
        }
        return NodeProblem.Code.allCases.flatMap { code in
            found.filter { $0.problem.code == code }.map(symptom)
        }
    }

    /// An agent sees only its own node, so its advice does not always fit the cluster.
    private func advice(on problem: NodeProblem, of nodeState: NodeState) -> String {
        let node = nodeState.identity.node
        switch problem.code {
        // Without its data, the server repairs nothing and can lose writes.
        case .serverDown where mustNotBeStartedByHand(nodeState): return ""
        // Such a server can make the right ones end, by telling them that they were removed.
        case .serverDown where !nodeState.strays.isEmpty:
            return "leave it stopped while it has the data of a separate group"
        case .serverDown where isStartRepeated(on: node):
            return
                "Muster has started it without success, and tries again; read the server's output, and correct the cause"
        case .serverDown where state.isJoiningWithoutVote(node) && isBeingStarted(node):
            return
                "Muster is starting it as a new member, so do not start it by hand. If this lasts, read the server's output, "
                + "and check that it and the other servers can connect to each other"
        case .serverSilent where isNeededForMajority(node):
            return
                "leave it running until the other voters are back, because a group needs its vote for the majority"
        default: return problem.advice
        }
    }

    private func isBeingStarted(_ node: NodeID) -> Bool {
        state.seats.all.contains {
            $0.node == node && $0.step.name == .start && state.isInProgress($0)
        }
    }

    private func isStartRepeated(on node: NodeID) -> Bool {
        state.seats.all.contains {
            $0.node == node && $0.step.name == .start && $0.step.attempt > 1
                && state.isInProgress($0)
        } && (state.nodes[node]?.content.wasEmptyAtStart == true || !state.isPlaced)
    }

    /// Whether a group works only thanks to this voter, because another one is away.
    private func isNeededForMajority(_ node: NodeID) -> Bool {
        let isReached =
            if case .leader = examined.inspection.witness(for: node) { true } else { false }
        return state.groups(of: node).contains { group in
            guard let health = examined.health[group], health.voters.contains(node) else {
                return false
            }
            let leadsUnseen =
                health.condition == .unknown
                && isFollowed(node, in: group, by: health.runningVoters)
            guard leadsUnseen || isReached && health.condition == .works else { return false }
            let others = (leadsUnseen ? health.runningVoters : health.participatingVoters).count {
                $0 != node
            }
            return others < health.majoritySize && others < health.voters.count - 1
        }
    }

    /// Whether the node was the last leader, and another voter sees no reason for an election.
    private func isFollowed(_ node: NodeID, in group: GroupID, by voters: [NodeID]) -> Bool {
        state.groups[group]?.leader == node
            && voters.contains {
                examined.evidence.groups[group]?.members[$0]?.own?.state == .follower
            }
    }

    private func symptom(_ problem: NodeProblem, on nodes: [NodeID]) -> Symptom {
        if let member = memberWithoutAgent(namedBy: problem, of: nodes[0]) {
            return symptom(problem, on: nodes, aboutUnstarted: member)
        }
        if problem.code == .other, !problem.awaited.isEmpty {
            return symptomOfAwaitedServers(problem, reportedBy: nodes[0])
        }
        let keepsServersDown = nodes.allSatisfy {
            explainsStoppedVoter(problem, on: $0) || preventsJoin(problem, of: $0)
        }
        let code = keepsServersDown ? .serverDown : Self.findingCode(of: problem)
        let refusesWrites = problem.refusesWrites && nodes.contains { state.isMember($0) }
        let severity: Symptom.Severity =
            switch code {
            // A hold excuses a stop, but not a voter that fails to start with its server.
            case .serverDown where nodes.contains(where: { explainsStoppedVoter(problem, on: $0) }):
                .trouble
            case .serverDown, .serverSilent: examined.severity(ofOutageOf: nodes)
            case .networkPartition: examined.severity(ofOutageOf: problem.unreached)
            case .serverUnobserved where problem.code == .unobserved:
                examined.severity(ofOutageOf: nodes)
            case _ where refusesWrites: .writesRefused
            case .nodeWarning: .notice
            default: .trouble
            }
        var symptom = Symptom(
            code, .node(nodes[0], .reported(problem)), severity, nodes: nodes, since: problem.since)
        if problem.code == .accessRefused {
            symptom.stoppedServers = nodes.filter(isMissedByLeader)
        }
        if problem.code == .serverDown {
            symptom.awaitedNodes = problem.awaited.filter(isAbsent)
        }
        let mayNeedRequest =
            problem.addressChange != nil || code == .serverDown
            || code == .serverSilent && state.isPlaced
        guard mayNeedRequest, severity == .trouble, symptom.awaitedNodes.isEmpty else {
            return symptom
        }
        return symptom.advising(
            nodes.lazy.map { examined.advice(on: .server($0)) }.first { !$0.isEmpty } ?? [])
    }

    /// A warning about the servers of other nodes belongs to the finding of those nodes.
    private func symptomOfAwaitedServers(_ problem: NodeProblem, reportedBy node: NodeID) -> Symptom
    {
        var symptom = Symptom(
            .serverDown, .node(node, .reported(problem)),
            examined.severity(ofOutageOf: problem.awaited), nodes: problem.awaited,
            since: problem.since)
        symptom.awaitedNodes = problem.awaited
        return symptom
    }

    private func isAbsent(_ node: NodeID) -> Bool {
        state.nodes[node].map { !$0.agent.isHeard || state.isServerDown(on: node) } ?? false
    }

    /// Whether one of the node's groups works, and no member has contact with the node's server.
    private func isMissedByLeader(_ node: NodeID) -> Bool {
        examined.inspection.witness(for: node) == nil
            && state.groups(of: node).contains { examined.health[$0]?.condition == .works }
    }

    /// Whether a warning is about a group in which the node's voter is stopped, although its server runs. The
    /// warning is then the cause of that group's trouble, and has the step that helps.
    private func explainsStoppedVoter(_ problem: NodeProblem, on node: NodeID) -> Bool {
        guard problem.code == .other, !problem.followsRemoval, state.policy != nil,
            let group = problem.group,
            state.isVoter(node, in: group), !state.isServerDown(on: node),
            case .serverStopped? = VoterTrouble(of: node, in: group, state, examined.evidence)
        else { return false }
        return true
    }

    /// Whether a warning keeps the server of a joining node from starting.
    private func preventsJoin(_ problem: NodeProblem, of node: NodeID) -> Bool {
        problem.preventsStart && !problem.code.isTrouble
            && state.changes.hasValue {
                [.join, .replace].contains($0.kind) && $0.joiningNode.node == node
            }
    }

    /// The member without an agent that a warning is about; nil if there is none. The warning of a node that
    /// was not removed has to be mainly about that member.
    private func memberWithoutAgent(namedBy problem: NodeProblem, of reporter: NodeID) -> NodeID? {
        guard problem.code == .other,
            let members = problem.group.flatMap({ state.groups[$0]?.configuration?.members })
        else { return nil }
        let isRemoved = state.membership(of: reporter) == .removed
        return members.map(\.node).filter(examined.hasNoAgent).first { member in
            isRemoved ? problem.isAbout(member.text) : problem.isMainly(about: member.text)
        }
    }

    /// A removed node names the member if somebody has added its machine again. Its old data then keeps the new
    /// member from starting. Any other node tells what the engine knows of the member.
    private func symptom(_ problem: NodeProblem, on nodes: [NodeID], aboutUnstarted member: NodeID)
        -> Symptom
    {
        let condition = Symptom.Condition.node(nodes[0], .reported(problem))
        if state.membership(of: nodes[0]) == .removed {
            return Symptom(.diskLost, condition, nodes: nodes + [member], since: problem.since)
        }
        let isVoter = problem.group.map { state.isVoter(member, in: $0) } ?? false
        return Symptom(
            .serverDown, condition, isVoter ? .trouble : .notice, nodes: [member],
            since: problem.since)
    }

    private static func findingCode(of problem: NodeProblem) -> FindingCode {
        if !problem.unreached.isEmpty { return .networkPartition }
        return switch problem.code {
        case .corrupt: .dataCorrupt
        case .noSpace, .diskFull: .diskFull
        case .serverDown: .serverDown
        case .serverSilent: .serverSilent
        case .wrongServer: .wrongServer
        case .certificateInvalid, .accessRefused, .unobserved: .serverUnobserved
        case .addressWrong: .addressWrong
        case .versionRefused, .alarm: .engineAlarm
        case .diskSlow, .certificateExpiring, .hookMissing, .other: .nodeWarning
        }
    }

    /// Whether the disk is known or suspected to lack the data of its member.
    private func mustNotBeStartedByHand(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        return state.disk(of: nodeState).needsRejoin || state.waitsToRejoin(node)
            || nodeState.missesLastCopies
            || state.groupWithUnknownMemberDisk(of: node) != nil
            || !examined.advice(on: .disk(node)).isEmpty
    }

    /// A key that is equal for the problems that share a symptom.
    ///
    /// One sentence stands for all nodes of a symptom, so only the measurements may differ. The advice has to
    /// be equal too, because it may have a command for one node. An outage of a held node gets a different key
    /// than an unplanned outage, so that the operator is not told to start the held server.
    private func mergeKey(of problem: NodeProblem, on node: NodeID) -> String {
        let isPlanned =
            [.serverDown, .serverSilent, .unobserved].contains(problem.code)
            && examined.isOutagePlanned(node)
        let flags = [problem.preventsStart, problem.followsRemoval, isPlanned]
        let parts: [String] = [
            problem.code.rawValue, problem.group?.text ?? "", problem.addressChange?.rawValue ?? "",
            problem.statedKind?.name ?? "", problem.textWithoutMeasurements(on: node),
            problem.advice,
        ]
        let otherNodes = (problem.unreached + problem.awaited).map(\.text)
        return (parts + flags.map(\.description) + otherNodes + problem.subjects).joined(
            separator: "\n")
    }

    /// Whether to show the problem to the operator. A problem is hidden if it is expected, or no
    /// longer affects the cluster. For a removed node, the server's condition does not matter. So
    /// only problems with the code `other` are shown, such as a note on where its agent keeps
    /// files.
    private func isWorthShowing(_ problem: NodeProblem, on node: NodeID) -> Bool {
        if problem.code == .serverDown, state.waitsForFirstReplica(node) { return false }
        // An agent withdraws a report some seconds after it has made a more exact one.
        if problem.code == .serverDown,
            state.nodes[node]?.problems.contains(where: { $0.refines(problem) }) == true
        {
            return false
        }
        // The server has returned, and its silent agent cannot say so.
        if [.serverDown, .serverSilent].contains(problem.code),
            state.nodes[node]?.agent.isHeard != true,
            examined.witness(for: node) != nil
        {
            return false
        }
        // The finding about the silent member has this warning.
        if problem.preventsStart, state.nodes[node]?.agent.isHeard != true, state.isMember(node),
            examined.witness(for: node) == nil, StartRisk(of: node, in: state) == .reported(problem)
        {
            return false
        }
        // The report about a member outlasts that member by some seconds.
        if let group = problem.group.flatMap({ state.groups[$0] }), !problem.awaited.isEmpty,
            !problem.awaited.contains(where: { group.has($0) && examined.hasNoAgent($0) })
        {
            return false
        }
        if !problem.unreached.isEmpty { return !examined.unreachedMembers(of: node).isEmpty }
        // The member has left, although its change goes on, for example with a successor.
        if problem.code.meansServerFailure, state.membership(of: node) == .removing,
            !state.isMember(node)
        {
            return false
        }
        guard state.membership(of: node) == .removed else {
            return !problem.followsRemoval || state.isBeingRemoved(node)
        }
        return problem.code == .other && state.nodes[node]?.agent.isHeard == true
    }
}
