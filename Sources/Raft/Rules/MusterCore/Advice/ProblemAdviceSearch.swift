internal import MusterAllocator
internal import MusterModel
internal import MusterReports
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Finds the problems of a cluster that need an operator, and the requests that would solve them.
struct ProblemAdviceSearch {
    private let cluster: ClusterState
    private let evidence: Evidence
    private let moment: Timestamp
    private let adviser: Adviser

    init(_ cluster: ClusterState, _ evidence: Evidence, at moment: Timestamp) {
        self.cluster = cluster
        self.evidence = evidence
        self.moment = moment
        adviser = Adviser(cluster, evidence, at: moment)
    }

    func allAdvice(given verdicts: ClusterVerdicts) -> [ProblemAdvice] {
        var suggestions: [ProblemAdvice] = []
        func suggest(_ subject: ProblemAdvice.Subject, _ refusal: Refusal?, _ advice: [Advice]) {
            suggestions += advice.map {
                ProblemAdvice(subject: subject, refusal: refusal, advice: $0)
            }
        }

        for (node, nodeState) in cluster.nodes {
            let remove = Advice(.remove(node: node), to: "remove \(node.text) nevertheless")
            if let refusal = verdicts.refusalBlockingRemoval(of: node) {
                suggest(
                    .removal(node), refusal,
                    cluster.advice(
                        on: refusal, refusedRequest: remove, evidence: evidence, at: moment))
            }
            if let refusal = refusalNeedingOperator(of: node, given: verdicts) {
                suggest(
                    .node(node), refusal,
                    cluster.advice(on: refusal, evidence: evidence, at: moment))
            }
            if let refusal = cluster.refusalIfLastCopiesAreMissing(on: node) {
                suggest(
                    .lastCopies(node), refusal,
                    [adviceToGiveUpLastCopies(nodeState)].filter(adviser.wouldBeAccepted))
            }
            suggest(.server(node), nil, adviceOnServer(of: node))
            if let refusal = nodeState.strays.first?.refusal(of: node) {
                suggest(
                    .stray(node), refusal,
                    cluster.advice(on: refusal, evidence: evidence, at: moment))
            }
            if AdoptRequests(adviser.situation).mayAcceptShorterLog(of: node) {
                let accept = Advice(.adopt(node: node), to: "let \(node.text) count again")
                suggest(
                    .shortLog(node), cluster.disk(of: nodeState).missingEntries,
                    [accept].filter(adviser.wouldBeAccepted))
            }
            suggest(.disk(node), nil, adviceOnDisk(of: nodeState))
        }
        for (node, change) in cluster.changes {
            guard case .stalled(let refusal, _) = change.phase else { continue }
            suggest(.change(node), refusal, StuckWorkAdviser(adviser).advice(onStalled: change))
        }
        for stuckWork in verdicts.stuckWorkByCause {
            let first = stuckWork[0]
            suggest(
                .stuckItem(first.workItem), first.wait?.refusal,
                StuckWorkAdviser(adviser).advice(on: first))
        }
        return suggestions
    }

    /// Why the node does not count. Nil while its change or its removal deals with that.
    ///
    /// Data of another cluster always needs advice: it may be the right data, and then no change can
    /// go on before its adoption.
    private func refusalNeedingOperator(of node: NodeID, given verdicts: ClusterVerdicts)
        -> Refusal?
    {
        let wrongData = cluster.refusalIfWrongData(of: node)
        if wrongData?.code == .foreign { return wrongData }
        guard verdicts.refusalBlockingRemoval(of: node) == nil,
            cluster.nodeWithChange(blocking: node) == nil
        else { return nil }
        return wrongData ?? cluster.refusalStillInEffect(of: node)
    }

    /// Advice for a member whose disk lacks its data, in the cases that automation does not repair.
    private func adviceOnDisk(
        of nodeState: NodeState
    ) -> [Advice] {
        let node = nodeState.identity.node
        if cluster.groupWithUnknownMemberDisk(of: node) != nil {
            return requestOrRemedies(for: Advice(.remove(node: node), to: "remove \(node.text)"))
        }
        guard
            FailedDisks(adviser).isMemberWithoutData(nodeState)
                || cluster.awaitsReplacementByRequest(node)
        else { return [] }
        if !cluster.isPlaced {
            return requestOrRemedies(for: FailedDisks(adviser).adviceToClearDisk(of: node))
        }
        if nodeState.drained != nil { return [] }
        let drain = Advice(.drain(node: node), to: "move its replicas to other nodes")
        return adviser.wouldBeAccepted(drain)
            ? [drain]
            : requestOrRemedies(for: Advice(.remove(node: node), to: "remove \(node.text)"))
    }

    private func adviceToGiveUpLastCopies(_ nodeState: NodeState) -> Advice {
        let node = nodeState.identity.node
        var advice = Advice(
            .replace(node: node, with: node),
            to: "go on without that data if the disk is gone for good")
        advice.riskedGroups =
            LastCopyGuard(adviser.situation, nodeState).formerDisksAtRisk.harms.riskedGroups
        advice = adviser.addingOverrideIfNeeded(advice)
        // The request may also clear the present disk, and then has to name the groups that this harms.
        return adviser.wouldBeAccepted(advice)
            ? advice : adviser.addingOverride(.protected, in: advice)
    }

    /// Advice for a member whose server has changed its address or does not work; empty for any
    /// other node.
    private func adviceOnServer(
        of node: NodeID
    ) -> [Advice] {
        if cluster.nodes[node]?.addressChange != nil {
            let purpose = "correct the engine's list of members"
            return [Advice(.readdress(node: node), to: purpose)].filter(adviser.wouldBeAccepted)
        }
        guard hasBrokenServer(node), let drainOrRemoval = adviceToDrainOrRemove(node: node) else {
            return []
        }
        // Suggest clearing the disk first, because damaged data may be why the server fails.
        let inPlace = cluster.adviceToReplaceDisk(of: node)
        return requestOrRemedies(for: inPlace).filter {
            $0.action == inPlace.action && $0.overrides.isEmpty
        }
            + requestOrRemedies(for: drainOrRemoval)
    }

    private func hasBrokenServer(_ node: NodeID) -> Bool {
        guard let failure = cluster.nodes[node]?.serverFailure else { return false }
        return failure.isStopped || cluster.isPlaced && failure.hangs
    }

    /// Suggests draining or removing a member whose server cannot be repaired; nil if a change or a
    /// drain is already running.
    private func adviceToDrainOrRemove(node: NodeID) -> Advice? {
        guard cluster.isMember(node), cluster.nodeWithChange(blocking: node) == nil,
            cluster.nodes[node]?.drained == nil
        else { return nil }
        return cluster.isPlaced
            ? Advice(.drain(node: node), to: "keep its replicas on other nodes")
            : Advice(.remove(node: node), to: "remove \(node.text)")
    }

    private func requestOrRemedies(for request: Advice) -> [Advice] {
        cluster.requestOrRemedies(for: request, evidence: evidence, at: moment)
    }
}
