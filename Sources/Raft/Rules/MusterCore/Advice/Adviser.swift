internal import MusterAllocator
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Which request would help with a refusal?
///
/// Each piece of advice is a request that the rules have just decided as a dry run, so a manager
/// would accept it at this moment. If no request would be accepted, there is no advice.
///
/// For example, the removal of n3 is refused, because the group would become too small. The advice
/// is the first replacement of n3 that would be accepted, and the same removal with an override.
struct Adviser: ComponentWithAllocator {
    let allocator: Allocator
    /// All that was heard, whatever a rule would read of it.
    let reports: Evidence
    /// Nil unless the state describes a list of members.
    var listRules: DryRun?

    init(_ state: ClusterState, _ evidence: Evidence, at moment: Timestamp) {
        allocator = state.decider(evidence, at: max(state.at, moment)).allocator
        reports = evidence
    }

    /// Whether a manager would accept the request now.
    func wouldBeAccepted(_ advice: Advice) -> Bool { eventsIfAccepted(advice) != nil }

    /// The same advice, with an override added if a policy would refuse it. Overrides that risk
    /// data or writes are never added.
    func addingOverrideIfNeeded(_ advice: Advice) -> Advice {
        guard let override = refusal(of: advice)?.override, override != .protected,
            override != .settings
        else {
            return advice
        }
        var overriding = advice
        overriding.overrides.append(override)
        return overriding
    }

    /// The events of the request; nil if it would be refused.
    func eventsIfAccepted(_ advice: Advice) -> [Event]? {
        let events = dryRunEvents(for: advice)
        return events.contains { $0.rejection != nil } ? nil : events
    }

    func refusal(of advice: Advice) -> Refusal? {
        dryRunEvents(for: advice).lazy.compactMap(\.rejection).first
    }

    /// Decides the advice as a dry run.
    ///
    /// - Parameter id: must be unused in the state, because a known id is not decided again.
    func dryRunEvents(for advice: Advice, id: String = "advice") -> [Event] {
        let request = advice.request(id: id)
        return listRules?([request])
            ?? RequestDispatcher(allocator).eventsAnswering(request, appendedAt: nil)
    }

    /// The requests that might resolve the refusal. The caller checks which of them would be
    /// accepted.
    func candidateAdvice(for refusal: Refusal, _ refusedRequest: Advice?) -> [Advice] {
        var suggestions = refusal.nodes.first.map { remedies(for: refusal, of: $0) } ?? []
        switch refusal.code {
        case .standalone:
            suggestions.append(
                Advice(.configure(PolicyPatch()), to: "manage it with the default policy"))
        case .paused:
            suggestions += cluster.pauses.all.map {
                Advice(ending: $0, on: nil, to: "end the pause of \($0.owner)")
            }
        case .restored: suggestions.append(Advice(.adopt(node: nil), to: "confirm the list"))
        case .quorumLost:
            // The voters' new disks may hold a restored backup, so suggest adopting that data.
            let foreign = nodes.values.lazy.compactMap(cluster.refusalIfForeignData).first
            suggestions += foreign.map { candidateAdvice(for: $0, nil) } ?? []
        case .floor where !cluster.isPlaced:
            // The minimum size depends on the group's target size, so lowering the target size may
            // help.
            suggestions.append(
                Advice(
                    .adopt(node: nil),
                    to: "make the present number of voters the target size of each group"))
        default: break
        }
        if let refusedRequest, let override = refusal.override,
            !refusedRequest.overrides.contains(override)
        {
            suggestions.append(addingOverride(override, in: refusedRequest))
        }
        return suggestions
    }

    /// Returns the request with the override added. For a removal or replacement, the override
    /// `protected` is avoided, because it also puts unknown groups at risk: the returned request
    /// names the affected groups instead, if a manager would accept that.
    func addingOverride(_ override: Request.Override, in refusedRequest: Advice) -> Advice {
        var advice = refusedRequest
        advice.purpose = override.purposeWithWarning(
            refusedRequest.purpose.isEmpty ? "do it nevertheless" : refusedRequest.purpose)
        if cluster.hasMemberList && override == .protected {
            advice.purpose = "accept the loss of that data"
        }

        switch refusedRequest.action {
        case .remove(let node) where override == .protected,
            .replace(let node, _) where override == .protected:
            var named = advice
            let earlier = LastCopyGuard(situation, of: node)?.formerDisksAtRisk.harms ?? []
            named.riskedGroups += (earlier + ProtectedCopies(situation).harms(ofRemoving: node))
                .riskedGroups
                .filter { !refusedRequest.riskedGroups.contains($0) }
            if named != advice, wouldBeAccepted(named) { return named }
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
            // Do not suggest adding the node if no learner slot is free, because the join would
            // only wait.
            if lacksLearnerSlot(node) { return [] }
            return [
                Advice(
                    .add(node: node, role: role, groups: .all, wipe: nil), to: "add \(name)")
            ]
        case .evidenceMissing where nodes[node]?.agent == .down:
            return [
                Advice(
                    .replace(node: node, with: nil), to: "replace \(name), if its server is gone"),
                Advice(.remove(node: node), to: "remove \(name), if its server is gone"),
            ]
        // The owner of a permit may be about to stop the node. The finding about that permit has its own advice.
        case .held where nodes[node]?.permits == nil:
            return (nodes[node]?.ordinaryHolds.all ?? []).map {
                Advice(ending: $0, on: node, to: "end the hold of \(name) by \($0.owner)")
            }
        case .floor:
            // Prefer nodes that are already learners as the successor.
            let others = nodes.filter { $0.key != node && $0.value.agent.isHeard }
                .sorted {
                    ($0.value.role != .replica ? 1 : 0) < ($1.value.role != .replica ? 1 : 0)
                }
            let replacements = others.lazy.map {
                Advice(.replace(node: node, with: $0.key), to: "replace \(name) by \($0.key.text)")
            }
            return replacements.first(where: wouldBeAccepted).map { [$0] } ?? []
        case .storeChanged where Refusal.storeChanged.isReason(of: refusal):
            return [adviceOnLostDisk(of: node)]
                + (nodes[node]?.content.wasEmptyAtStart == false
                    ? adviceToAddVoter(in: DiskDependents(cluster).groupsRelying(on: node)) : [])
        default: return []
        }
    }

    /// The replacement of the node's disk. If the engine cannot do that (rule 1.8), the node has to leave first.
    private func adviceOnLostDisk(of node: NodeID) -> Advice {
        let replacement = FailedDisks(self).adviceToClearDisk(of: node)
        guard refusal(of: replacement)?.code == .unsupported else { return replacement }
        return Advice(
            .remove(node: node),
            to: "remove \(node.text), whose disk cannot be replaced in its role")
    }

    /// Advice for a node that leads a separate group: adopt that group, or forget the node.
    private func remedies(forStrayOf node: NodeID) -> [Advice] {
        if nodes[node]?.strays.isEmpty != false { return [] }
        let purpose = "go on with the group of \(node), if it was recovered or rebuilt on purpose"
        return [
            Advice(.adopt(node: node), to: purpose),
            Advice(.forget(node: node), to: "forget \(node), if it does not belong here"),
        ]
    }

    /// Whether permanent learners occupy, or are about to occupy, all learner slots of a group that
    /// the node would join.
    private func lacksLearnerSlot(_ node: NodeID) -> Bool {
        let permanentLearners = nodes.filter { $0.key != node && $0.value.role != .voter }.map(
            \.key)
        if permanentLearners.isEmpty { return false }
        return groups.contains { group, state in
            let taken = permanentLearners.count { other in
                state.member(other)?.role == .learner
                    || seats[other, group]?.want == .voterOrLearner
            }
            return !state.has(node) && taken > 0
                && taken >= situation.maximumLearners(of: group, for: node)
        }
    }

    /// Suggests adding or promoting a voter in the first of these groups; empty if no such request
    /// would be accepted.
    func adviceToAddVoter(in dependentGroups: [GroupID]) -> [Advice] {
        guard let group = dependentGroups.first else { return [] }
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
        return (joins + promotions).first(where: wouldBeAccepted).map { [$0] } ?? []
    }
}

extension Request.Override {
    /// The purpose of a request with this override, followed by a warning if the override can lose
    /// data.
    func purposeWithWarning(_ plain: String) -> String {
        switch self {
        case .protected: plain + ", only if you can do without these groups"
        case .settings: plain + ", only if you know that the difference does no harm"
        case .belowFloor, .frozen, .damped, .held, .paused, .votersMax, .alreadyDown: plain
        }
    }
}

extension Event {
    var rejection: Refusal? {
        if case .request(.rejected(_, let refusal, _)) = self { refusal } else { nil }
    }
}
