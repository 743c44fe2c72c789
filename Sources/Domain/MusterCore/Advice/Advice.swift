package import MusterModel

/// A request that helps with a refusal or a problem.
package struct Advice: Hashable, Sendable {
    package var action: Request.Action
    /// The policies that the request overrides.
    package var overrides: [Request.Override]
    /// The protected groups whose loss it accepts.
    package var riskedGroups: [String] = []
    /// What the request does, after "to".
    package var purpose: String

    package init(
        _ action: Request.Action, overrides: [Request.Override] = [], to purpose: String
    ) {
        self.action = action
        self.overrides = overrides
        self.purpose = purpose
    }
}

extension ClusterState {
    /// The requests that help with a refusal now, the best first; empty if none does.
    ///
    /// A manager would accept each of them at this moment. If a request was refused, it is accepted
    /// after the advice was followed, or refused for another reason.
    ///
    /// - Parameter asked: the request or the automatic change that was refused; nil: none.
    package func advice(
        on refusal: Refusal, to asked: Advice? = nil, evidence: Evidence, at moment: Timestamp
    ) -> [Advice] {
        let decider = decider(evidence, at: max(at, moment))
        return decider.candidates(for: refusal, asked).filter { advice in
            guard let events = decider.accepted(advice) else { return false }
            guard let asked, advice.isPreparation else { return true }
            var next = self
            next.at = decider.now
            let id = CommandID(sequence: head.sequence.next, index: 0, prefix: 0)
            for event in events { next.apply(event, id: id) }
            let after = next.decider(evidence, at: decider.now).answer(to: asked, id: "again")
            return after.lazy.compactMap(\.rejection).first?.code != refusal.code
        }
    }
}

extension ClusterState {
    /// The request itself if a manager would accept it now, otherwise the requests that help with its
    /// refusal.
    package func ways(
        to asked: Advice, evidence: Evidence, at moment: Timestamp
    ) -> [Advice] {
        let decider = decider(evidence, at: max(at, moment))
        guard let refusal = decider.refusal(of: asked) else { return [asked] }
        return advice(on: refusal, to: asked, evidence: evidence, at: moment)
    }
}

extension ClusterState {
    /// The request with which a node becomes a new member, whatever its disk contains.
    func replacementInPlace(of node: NodeID) -> Advice {
        let isEmpty = nodes[node].map { $0.blank && hasLostItsSeat($0) } ?? false
        let purpose =
            isEmpty
            ? "replace the lost disk of \(node.text)"
            : "clear the disk of \(node.text) and let it join again with the data of the others"
        return Advice(.replace(node: node, with: node), to: purpose)
    }
}

extension Advice {
    /// Whether it does not replace the refused request, but makes it possible.
    fileprivate var isPreparation: Bool {
        switch action {
        case .configure, .adopt, .release, .resume: true
        case .add, .remove, .cancel, .promote, .demote, .transfer, .replace, .extend, .hold,
            .pause, .retry, .approve, .forget, .drain, .move, .cancelMove, .place, .holdUntilBack,
            .holdUntilFinished, .finish, .readdress:
            false
        }
    }
}

extension Decider {
    /// Whether a manager would accept the request now.
    func accepts(_ advice: Advice) -> Bool { accepted(advice) != nil }

    /// The request, with the override of the policy that refuses it, if one does.
    func despitePolicy(_ advice: Advice) -> Advice {
        guard let override = refusal(of: advice)?.override, override != .protected else {
            return advice
        }
        var overriding = advice
        overriding.overrides.append(override)
        return overriding
    }

    /// The events of the request; nil if it would be refused.
    fileprivate func accepted(_ advice: Advice) -> [Event]? {
        let events = answer(to: advice)
        return events.contains { $0.rejection != nil } ? nil : events
    }

    fileprivate func refusal(of advice: Advice) -> Refusal? {
        answer(to: advice).lazy.compactMap(\.rejection).first
    }

    /// - Parameter id: a request with an id that was used before is not decided again.
    fileprivate func answer(to advice: Advice, id: String = "advice") -> [Event] {
        var request = Request(
            id: RequestID(unchecked: id), principal: Principal(unchecked: "muster"),
            reason: "", validFor: Request.validityDefault, onlyAt: nil,
            overrides: advice.overrides, action: advice.action)
        request.riskedGroups = advice.riskedGroups
        return decideRequest(request, said: nil)
    }

    /// The requests that may help, before they are checked.
    fileprivate func candidates(for refusal: Refusal, _ asked: Advice?) -> [Advice] {
        var found = refusal.nodes.first.map { remedies(for: refusal, of: $0) } ?? []
        switch refusal.code {
        case .standalone:
            found.append(Advice(.configure(PolicyPatch()), to: "manage it with the default policy"))
        case .paused: found.append(Advice(.resume, to: "end the pause"))
        case .quorumLost:
            // The new disks may have been restored from a backup.
            let foreign = nodes.values.lazy.compactMap(foreignness).first
            found += foreign.map { candidates(for: $0, nil) } ?? []
        case .floor where !cluster.isPlaced:
            // The minimum may follow from the target size of the group.
            found.append(
                Advice(
                    .adopt(node: nil),
                    to: "make the present number of voters the target size of each group"))
        default: break
        }
        if let asked, let override = refusal.override, !asked.overrides.contains(override) {
            found.append(overriding(override, in: asked))
        }
        return found
    }

    /// The request with that override. It names the groups that a removal would lose, if that is enough,
    /// because `--risk-protected` also gives up those that nobody has seen yet.
    func overriding(_ override: Request.Override, in asked: Advice) -> Advice {
        var advice = asked
        advice.purpose = override.purpose(
            asked.purpose.isEmpty ? "do it nevertheless" : asked.purpose)
        switch asked.action {
        case .remove(let node) where override == .protected,
            .replace(let node, _) where override == .protected:
            var named = advice
            let earlier = lastCopyGuard(of: node)?.atStake.harms ?? []
            named.riskedGroups += (earlier + harms(ofRemoving: node)).riskedGroups
                .filter { !asked.riskedGroups.contains($0) }
            if named != advice, accepts(named) { return named }
        default: break
        }
        advice.overrides.append(override)
        return advice
    }

    private func remedies(for refusal: Refusal, of node: NodeID) -> [Advice] {
        let name = node.text
        switch refusal.code {
        case .foreign:
            return [
                Advice(
                    .adopt(node: node),
                    to: "accept the data of \(name), if it "
                        + (cluster.isMember(node)
                            ? "was restored from a backup" : "is the right cluster"))
            ]
        case .stray: return remedies(forStrayOf: node)
        case .tombstoned, .notListed:
            let role = nodes[node]?.role ?? .voter
            // Its join would wait, and the advice on that would be to remove another learner.
            if lacksLearnerSlot(node) { return [] }
            return [
                Advice(
                    .add(node: node, role: role, groups: .all, wipe: nil), to: "add \(name)")
            ]
        case .evidenceMissing where nodes[node]?.liveness == .down:
            return [
                Advice(
                    .replace(node: node, with: nil), to: "replace \(name), if its server is gone"),
                Advice(.remove(node: node), to: "remove \(name), if its server is gone"),
            ]
        case .held: return [Advice(.release(node: node), to: "end the hold of \(name)")]
        case .floor:
            // Replicas come first.
            let others = nodes.filter { $0.key != node && $0.value.liveness == .up }
                .sorted {
                    ($0.value.role != .replica ? 1 : 0) < ($1.value.role != .replica ? 1 : 0)
                }
            let replacements = others.lazy.map {
                Advice(.replace(node: node, with: $0.key), to: "replace \(name) by \($0.key.text)")
            }
            return replacements.first(where: accepts).map { [$0] } ?? []
        case .storeChanged where refusal.text.isEmpty:
            return [cluster.replacementInPlace(of: node)]
                + (nodes[node]?.blank == false
                    ? moreVoters(in: cluster.groupsRelying(on: node)) : [])
        default: return []
        }
    }

    /// Only the node that leads a separate group can be adopted.
    private func remedies(forStrayOf node: NodeID) -> [Advice] {
        if nodes[node]?.strays.isEmpty != false { return [] }
        let purpose = "go on with the group of \(node), if it was recovered or rebuilt on purpose"
        return [
            Advice(.adopt(node: node), to: purpose),
            Advice(.forget(node: node), to: "forget \(node), if it does not belong here"),
        ]
    }

    /// Whether nodes that are to remain learners have all learner slots of a group, or wait for them.
    private func lacksLearnerSlot(_ node: NodeID) -> Bool {
        let lasting = nodes.filter { $0.key != node && $0.value.role != .voter }.map(\.key)
        if lasting.isEmpty { return false }
        return groups.contains { group, state in
            let taken = lasting.count { other in
                state.member(other)?.role == .learner
                    || seats[other, group]?.want == .voterOrLearner
            }
            return !state.has(node) && taken > 0 && taken >= learnerSlots(of: group, for: node)
        }
    }

    /// A request that makes another member of the cluster a voter of the first of these groups.
    func moreVoters(in relying: [GroupID]) -> [Advice] {
        guard let group = relying.first else { return [] }
        let others = nodes.filter {
            cluster.isMember($0.key) && !cluster.isVoter($0.key, in: group)
        }
        let joins = others.filter { $0.value.role == .voter }.map { other, _ in
            Advice(
                .add(node: other, role: .voter, groups: .list([group]), wipe: nil),
                to: "make \(other.text) a voter of \(group.text)")
        }
        let promotions = others.map(\.key)
            .filter { prove(.promote, of: $0, in: group, mover: $0).refusal == nil }
            .map {
                Advice(.promote(node: $0), to: "make \($0.text) a voter of all its groups")
            }
        return (joins + promotions).first(where: accepts).map { [$0] } ?? []
    }
}

extension Request.Override {
    /// What a request with this override does. Advice that can lose data says so.
    func purpose(_ plain: String) -> String {
        self == .protected ? plain + ", only if you can do without these groups" : plain
    }
}

extension Event {
    fileprivate var rejection: Refusal? {
        if case .request(.rejected(_, let refusal, _)) = self { refusal } else { nil }
    }
}
