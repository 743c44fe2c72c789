internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 7.11: may this node stop now, and at any later time until its permit ends?
///
/// The proof has three parts, and each can refuse:
///
/// 1. Each group in which the node votes has a healthy majority of other voters that are not held. A group
///    whose own settings ask for only one or two replicas pauses instead.
/// 2. The reports behind that are newer than the request. So a restart or a failure from before the
///    request is known, however late the agents have noticed it.
/// 3. Neither the protected groups nor the engine's own check show a harm that the request does not
///    accept.
///
/// A new request lacks the second part, so it waits (rule 7.12). A dry run leaves that part out.
struct StopProof: RuleComponent {
    let situation: Situation
    private let request: Request
    private let known: NodeState
    /// Nil until the request waits.
    private let waiting: WaitingRequest?

    init(_ situation: Situation, _ request: Request, _ known: NodeState) {
        self.situation = situation
        self.request = request
        self.known = known
        waiting = situation.cluster.waiting(request.id)
    }

    private var node: NodeID { known.identity.node }
    private var asked: Timestamp { waiting?.since ?? now }
    /// Reports about the node's own server must be newer than this. That is after the request, and after the node's
    /// last permit has ended.
    private var askedOfNode: Timestamp {
        max(known.reportsCount(after: asked), known.permits?.watchedSince ?? asked)
    }
    private var sight: ServerSight { ServerSight(situation, known) }

    /// The grant of the permit, if the node may stop.
    func grant(_ permit: Permit) throws(Obstacle) -> PermitGrant {
        let groups = groupsOfNode.map {
            StopConditions(ObservedGroup(situation, $0, askedBy: node))
        }
        .filter { !$0.isTooYoung(for: waiting) }
        try refuse(refusalIfVotesAreUnknown ?? refusalIfInSecondGroup ?? refusal(by: groups))
        if !situation.isDryRun, case let silent = nodesWithoutNews(groups), !silent.isEmpty {
            throw Obstacle(.notReported(silent))
        }
        let answer = situation.isDryRun ? nil : sight.answer(after: askedOfNode)
        let check = answer?.check ?? .unavailable(whyUnchecked)
        let proved = (groups.compactMap { $0.pause(without: node) } + protectedHarms)
            .compactMap { withoutPausesKnownTo(check, $0) }
        try refuse(refusal(for: proved, and: check))

        var grant = PermitGrant(permit, run: sight.server(after: askedOfNode).run)
        grant.permit.machineStart = answer?.machine.start
        grant.harms = proved.combined(with: check.harms)
        grant.unchecked = check.result == .unavailable ? check.detail : nil
        return grant
    }

    // MARK: Muster's own groups

    /// The groups that have the node, and those to which a change is adding it.
    private var groupsOfNode: [GroupID] {
        let coming = cluster.seats.all.filter { $0.node == node }.compactMap(\.group)
        return cluster.groups(of: node) + coming.filter { cluster.groups[$0]?.has(node) == false }
    }

    /// The refusal if the node may vote in a group whose members nobody has reported, as in a new log.
    private var refusalIfVotesAreUnknown: Refusal? {
        if isStoppedAndOverridden { return nil }
        let unreported = cluster.unreportedGroups(of: node).first {
            waiting?.isOlder(than: $0, in: cluster) != true
        }
        if let group = unreported ?? ServerSigns(situation).groupThatOutlivesItsDeletion(on: node) {
            return .noLeader(in: group, Term(0))
        }
        let isUnseen = known.problems.contains {
            $0.code == .unobserved || $0.code == .accessRefused || $0.code.isAgainstServer
        }
        return cluster.groups.isEmpty && isUnseen ? .noLeader(Term(0)) : nil
    }

    /// The refusal if the node votes in a group whose members are not the known ones.
    private var refusalIfInSecondGroup: Refusal? {
        // Most clusters have neither, and a node may have thousands of groups.
        guard
            cluster.tombstones[known.identity.store] != nil
                || cluster.nodes.hasValue({ !$0.strays.isEmpty }), !isStoppedAndOverridden
        else { return nil }
        return known.groups.map(\.group).first { group in
            cluster.groups[group] != nil
                && StopConditions(ObservedGroup(situation, group))
                    .mayVoteInSecondGroup(
                        node, evenIfNeeded: request.overrides.contains(.alreadyDown))
        }.map { .votesInStray(in: $0, node) }
    }

    /// Whether the server is stopped, and the request accepts that its groups may need it.
    private var isStoppedAndOverridden: Bool {
        request.overrides.contains(.alreadyDown) && sight.isStopped
    }

    /// The refusal of the first group that needs the node. It names all others, and the protected ones.
    private func refusal(by groups: [StopConditions]) -> Refusal? {
        let acceptsNeed = request.overrides.contains(.alreadyDown)
        let refusals = groups.compactMap { $0.refusalToStop(node, evenIfNeeded: acceptsNeed) }
        let lasting = refusals.filter { !PendingEvidence(situation).isAboutToCome(after: $0) }
        guard var first = lasting.first else { return refusals.first }
        let others = lasting.dropFirst().filter { $0.code == .quorumAfter }.compactMap(
            \.group?.text)
        let harms =
            (others.isEmpty ? [] : [Harm(.majority, kind: "group", names: others)]) + protectedHarms
        if !harms.isEmpty { first.besides = harms.sentence }
        return first
    }

    /// The harm without those paused groups for which the engine reports another effect or kind. The engine may know
    /// that more than a pause happens to them.
    private func withoutPausesKnownTo(_ check: EngineCheck, _ harm: Harm) -> Harm? {
        guard harm.effect == .pause else { return harm }
        let named = check.harms.filter { $0.effect != .pause || $0.kind != harm.kind }
            .flatMap(\.names)
        var rest = harm
        rest.names.removeAll(where: named.contains)
        rest.count -= min(rest.count, UInt32(clamping: harm.names.count - rest.names.count))
        return rest.names.isEmpty ? nil : rest
    }

    // MARK: Reports after the request

    /// The nodes from which the proof still needs a report.
    private func nodesWithoutNews(_ groups: [StopConditions]) -> [NodeID] {
        if DeliberateBug.permitOnOldReports.isOn { return [] }
        var silent = SortedMap<NodeID, Bool>()
        if !sight.hasReported(after: askedOfNode) { silent[node] = true }
        for group in groups {
            for voter in group.votersWithoutNews(after: asked, beside: node) {
                silent[voter] = true
            }
        }
        for holder in ProtectedCopies(situation).groups(on: node).flatMap(\.copies)
        where holder != node {
            guard let other = cluster.nodes[holder], other.liveness == .up, !other.stopAnnounced
            else { continue }
            if other.lastHeard(evidence) <= other.reportsCount(after: asked) {
                silent[holder] = true
            }
        }
        // A stop that other permits still have to count comes first.
        if silent.isEmpty, PermitWatch(situation, known).unrecordedRunOrStop != nil {
            return [node]
        }
        return silent.keys
    }

    // MARK: Protected groups and the engine

    private var protectedHarms: [Harm] {
        if isStoppedAndOverridden { return [] }
        let harms = ProtectedCopies(situation).harms(ofRestarting: node)
        // Groups that can never do without the server are away already.
        return sight.isStopped ? harms.filter { $0.effect == .majority } : harms
    }

    private var whyUnchecked: String {
        sight.isAway ? "the agent of the node is away" : "the node offers no such check"
    }

    /// One refusal that names what both have found.
    private func refusal(for proved: [Harm], and check: EngineCheck) -> Refusal? {
        let risks = request.risks
        if check.result == .refused {
            var veto = Refusal.vetoed(node, check.detail)
            if !proved.isEmpty { veto.besides = proved.sentence }
            return veto
        }
        guard var refusal = Refusal.of(proved + check.harms, without: node, accepting: risks)
        else { return nil }
        refusal.text = proved.combined(with: check.harms).sentence
        let isVeto = refusal.override == nil && proved.allSatisfy(risks.covers)
        return isVeto ? .vetoed(node, refusal.sentence) : refusal
    }
}
