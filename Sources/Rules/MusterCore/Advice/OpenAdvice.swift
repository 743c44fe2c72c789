internal import MusterAllocator
package import MusterModel
internal import MusterReports
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Something that lasts until a person helps, and a request that helps now. `muster status` prints
/// it, and the simulated person follows it.
package struct OpenAdvice: Hashable, Sendable {
    /// What the request helps with.
    package enum Subject: Hashable, Sendable {
        /// The node cannot take part.
        case node(NodeID)
        /// The removal of the node is blocked.
        case removal(NodeID)
        /// The change of the node is stalled.
        case change(NodeID)
        /// The matter does not end without a person.
        case concern(Matter)
        /// The server of the node does not work, but its agent is heard. Only a person knows whether
        /// the server can return.
        case server(NodeID)
        /// The node may have lost the votes that it had on another disk.
        case disk(NodeID)
        /// The server of the node leads a separate group. Only a person knows which one is right.
        case stray(NodeID)
        /// The node had lost entries, and has caught up. Only a person knows whether writes are lost.
        case shortLog(NodeID)
        /// An earlier disk of the node has last copies. Only a person knows whether that disk can return.
        case lastCopies(NodeID)
    }

    package var subject: Subject
    package var refusal: Refusal?
    package var advice: Advice
}

extension ClusterState {
    /// All advice about the nodes and their changes. For each subject, the best comes first.
    ///
    /// - Parameter verdicts: the verdicts at `moment`. They are computed if this is nil.
    package func openAdvice(evidence: Evidence, at moment: Timestamp, _ verdicts: Verdicts? = nil)
        -> [OpenAdvice]
    {
        let verdicts = verdicts ?? Verdicts(self, evidence, at: moment)
        let adviser = Adviser(self, evidence, at: moment)
        var found: [OpenAdvice] = []
        func add(_ subject: OpenAdvice.Subject, _ refusal: Refusal?, _ advice: [Advice]) {
            found += advice.map { OpenAdvice(subject: subject, refusal: refusal, advice: $0) }
        }
        let requestOrRemedies = { self.ways(to: $0, evidence: evidence, at: moment) }
        for (node, known) in nodes {
            let remove = Advice(.remove(node: node), to: "remove \(node.text) nevertheless")
            if let refusal = verdicts.obstacle(toRemovalOf: node) {
                add(
                    .removal(node), refusal,
                    advice(on: refusal, to: remove, evidence: evidence, at: moment))
            } else if changeOwner(occupying: node) == nil,
                let refusal = refusalIfWrongData(of: node) ?? standingRefusal(of: node)
            {
                add(.node(node), refusal, advice(on: refusal, evidence: evidence, at: moment))
            }
            if let refusal = refusalIfLastCopiesAreMissing(on: node) {
                add(
                    .lastCopies(node), refusal,
                    [adviceToGiveUpLastCopies(known, adviser)].filter(adviser.accepts))
            }
            add(.server(node), nil, adviceOnServer(of: node, adviser, requestOrRemedies))
            if let refusal = known.strays.first?.refusal(of: node) {
                add(.stray(node), refusal, advice(on: refusal, evidence: evidence, at: moment))
            }
            if Adoption(adviser.situation).mayAcceptShorterLog(of: node) {
                let accept = Advice(.adopt(node: node), to: "let \(node.text) count again")
                add(.shortLog(node), known.regressed, [accept].filter(adviser.accepts))
            }
            add(.disk(node), nil, adviceOnDisk(of: known, evidence, adviser, requestOrRemedies))
        }
        for (node, change) in changes {
            guard case .stalled(let refusal, _) = change.phase else { continue }
            add(.change(node), refusal, ConcernAdviser(adviser).advice(onStalled: change))
        }
        for concerns in verdicts.concernsByCause {
            let first = concerns[0]
            add(
                .concern(first.matter), first.wait?.refusal,
                ConcernAdviser(adviser).advice(on: first))
        }
        return found
    }

    /// The requests that help a member whose disk lacks its data, if automation does nothing about that.
    ///
    /// - Parameter ways: gives a request, or those that help with its refusal.
    private func adviceOnDisk(
        of known: NodeState, _ evidence: Evidence, _ adviser: Adviser,
        _ requestOrRemedies: (Advice) -> [Advice]
    ) -> [Advice] {
        let node = known.identity.node
        if groupOnUnknownDisk(of: node) != nil {
            return requestOrRemedies(Advice(.remove(node: node), to: "remove \(node.text)"))
        }
        guard
            isVoterWithoutData(known, evidence, at: adviser.now) || awaitsReplacementByRequest(node)
        else { return [] }
        let mend =
            isPlaced
            ? Advice(.drain(node: node), to: "move its replicas to other nodes")
            : replacementInPlace(of: node)
        return [mend].filter(adviser.accepts)
    }

    /// The first group that does not report on which disk its member was, although the node has an
    /// empty one now; nil if there is none.
    package func groupOnUnknownDisk(of node: NodeID) -> GroupID? {
        guard let known = nodes[node], known.blank, known.groups.isEmpty, known.liveness == .up,
            changeOwner(occupying: node) == nil,
            !seats.all.contains(where: { $0.node == node && $0.step.added })
        else { return nil }
        return groups.first { $0.value.member(node).map { $0.store == nil } ?? false }?.key
    }

    /// Whether a member has started with an empty disk, and the policy leaves its replacement to a person.
    package func awaitsReplacementByRequest(_ node: NodeID) -> Bool {
        guard let known = nodes[node], known.liveness == .up, known.blank, replacesLostDisksInPlace,
            policy?.replacement == .observe, changeOwner(occupying: node) == nil
        else { return false }
        return mustRejoin(known)
    }

    /// Whether a voter has started again on its own disk, but without the data, and does not catch up. The
    /// disk may have been set back to the time before the node joined.
    private func isVoterWithoutData(_ known: NodeState, _ evidence: Evidence, at moment: Timestamp)
        -> Bool
    {
        let node = known.identity.node
        guard known.liveness == .up, changeOwner(occupying: node) == nil, known.returned != nil,
            moment - known.started > lease,
            isPlaced ? known.problems.isEmpty && known.drained == nil : known.blank
        else { return false }
        func hasData(of group: GroupID) -> Bool {
            let own = evidence.groups[group]?.members[node]?.own
            return known.listed(group)?.applied != nil
                || isPlaced && own?.identity == known.identity && own?.state != .stopped
        }
        // Where replicas are placed, a disk that was set back may have some replicas and lack others.
        guard isPlaced || !known.groups.map(\.group).contains(where: hasData) else { return false }
        return groups(of: node).contains { group in
            isVoter(node, in: group) && isMember(known.identity, of: group) && !hasData(of: group)
                && !hasCaughtUp(node, in: group, evidence: evidence, at: moment)
        }
    }

    private func adviceToGiveUpLastCopies(_ known: NodeState, _ adviser: Adviser) -> Advice {
        let node = known.identity.node
        var advice = Advice(
            .replace(node: node, with: node),
            to: "go on without that data if the disk is gone for good")
        advice.riskedGroups = LastCopyGuard(adviser.situation, known).atStake.harms.riskedGroups
        return adviser.overridingPolicy(advice)
    }

    /// The requests that help if the server of a member does not work; empty if it does.
    ///
    /// - Parameter ways: gives a request, or those that help with its refusal.
    private func adviceOnServer(
        of node: NodeID, _ adviser: Adviser, _ requestOrRemedies: (Advice) -> [Advice]
    ) -> [Advice] {
        if nodes[node]?.addressChange != nil {
            let purpose = "write the address at which its server listens to the list"
            return [Advice(.readdress(node: node), to: purpose)].filter(adviser.accepts)
        }
        guard hasBrokenServer(node), let asked = adviceToDrainOrRemove(node: node) else {
            return []
        }
        // A server may fail because of its data, for example on a disk that was set back.
        let inPlace = replacementInPlace(of: node)
        return requestOrRemedies(inPlace).filter {
            $0.action == inPlace.action && $0.overrides.isEmpty
        }
            + requestOrRemedies(asked)
    }

    private func hasBrokenServer(_ node: NodeID) -> Bool {
        nodes[node]?.problems.contains { problem in
            problem.code == .serverDown || isPlaced && problem.code == .serverSilent
        } ?? false
    }

    /// The request that a group needs if the server of a member cannot return; nil if it was made.
    private func adviceToDrainOrRemove(node: NodeID) -> Advice? {
        guard isMember(node), changeOwner(occupying: node) == nil, nodes[node]?.drained == nil
        else {
            return nil
        }
        return isPlaced
            ? Advice(.drain(node: node), to: "move them")
            : Advice(.remove(node: node), to: "remove \(node.text)")
    }
}
