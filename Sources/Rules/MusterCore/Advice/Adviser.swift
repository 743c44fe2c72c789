internal import MusterAllocator
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Which request would help with a refusal?
///
/// Advice is never only a sentence. It is a request that the rules have just decided as a dry run, so a manager
/// would accept it at this moment. If no request would be accepted, there is no advice.
///
/// For example, the removal of n3 is refused, because the group would become too small. The advice is the
/// first replacement of n3 that would be accepted, and the same removal with an override.
struct Adviser: AllocatingComponent {
    let allocator: Allocator

    init(_ state: ClusterState, _ evidence: Evidence, at moment: Timestamp) {
        allocator = state.decider(evidence, at: max(state.at, moment)).allocator
    }

    /// Whether a manager would accept the request now.
    func accepts(_ advice: Advice) -> Bool { eventsIfAccepted(advice) != nil }

    /// The request, with the override of the policy that refuses it, if one does.
    func overridingPolicy(_ advice: Advice) -> Advice {
        guard let override = refusal(of: advice)?.override, override != .protected else {
            return advice
        }
        var overriding = advice
        overriding.overrides.append(override)
        return overriding
    }

    /// The events of the request; nil if it would be refused.
    func eventsIfAccepted(_ advice: Advice) -> [Event]? {
        let events = answer(to: advice)
        return events.contains { $0.rejection != nil } ? nil : events
    }

    func refusal(of advice: Advice) -> Refusal? {
        answer(to: advice).lazy.compactMap(\.rejection).first
    }

    /// Decides the advice as a dry run.
    ///
    /// - Parameter id: must be unused in the state, because a known id is not decided again.
    func answer(to advice: Advice, id: String = "advice") -> [Event] {
        var request = Request(
            id: RequestID(unchecked: id), principal: Principal(unchecked: "muster"),
            reason: "", validFor: Request.validityDefault, onlyAt: nil,
            overrides: advice.overrides, action: advice.action)
        request.riskedGroups = advice.riskedGroups
        return RequestDesk(allocator).answer(request, said: nil)
    }

    /// The requests that may help, before they are checked.
    func candidates(for refusal: Refusal, _ asked: Advice?) -> [Advice] {
        var found = refusal.nodes.first.map { remedies(for: refusal, of: $0) } ?? []
        switch refusal.code {
        case .standalone:
            found.append(Advice(.configure(PolicyPatch()), to: "manage it with the default policy"))
        case .paused: found.append(Advice(.resume, to: "end the pause"))
        case .quorumLost:
            // The new disks may have been restored from a backup.
            let foreign = nodes.values.lazy.compactMap(cluster.refusalIfForeignData).first
            found += foreign.map { candidates(for: $0, nil) } ?? []
        case .floor where cluster.learnsGroupSizes:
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

    /// The request that accepts the risk. If naming the groups at risk gets it accepted, it names them. Otherwise it
    /// gets the override, which also gives up groups that nobody has seen yet.
    func overriding(_ override: Request.Override, in asked: Advice) -> Advice {
        var advice = asked
        advice.purpose = override.purpose(
            asked.purpose.isEmpty ? "do it nevertheless" : asked.purpose)
        switch asked.action {
        case .remove(let node) where override == .protected,
            .replace(let node, _) where override == .protected:
            var named = advice
            let earlier = LastCopyGuard(situation, of: node)?.atStake.harms ?? []
            named.riskedGroups += (earlier + ProtectedCopies(situation).harms(ofRemoving: node))
                .riskedGroups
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
            return !state.has(node) && taken > 0
                && taken >= situation.learnerSlots(of: group, for: node)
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
            .filter {
                QuorumProver(situation).prove(.promote, of: $0, in: group, askedBy: $0).refusal
                    == nil
            }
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
    var rejection: Refusal? {
        if case .request(.rejected(_, let refusal, _)) = self { refusal } else { nil }
    }
}
