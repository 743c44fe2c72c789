import MusterAdmission
import MusterModel
import MusterState
import MusterVerdicts

/// Rule 7.15: which claim does a request without a name mean?
///
/// All guesses from users, sessions and earlier ends are here. None of them chooses a claim with a name.
/// In case of doubt the request is refused, because the owner of a wrongly ended permit would still stop the node.
struct UnnamedClaims: RuleComponent {
    let situation: Situation
    private let request: Request

    init(_ situation: Situation, _ request: Request) {
        self.situation = situation
        self.request = request
    }

    private var node: NodeID? { request.action.node }
    private var nodeState: NodeState? { node.flatMap { nodes[$0] } }

    /// Whether the request repeats that of an unused permit, as after a lost answer. Both must come from the
    /// same session, because two programs may run as the same user.
    func renews(_ permit: Permit) -> Bool {
        guard case .holdUntilBack = request.action else { return false }
        return permit.awaitsStop && permit.lastStop == nil && request.sender?.session != nil
            && permit.claim.principal == request.principal
            && permit.claim.reason == request.reason && permit.sender == request.sender
    }

    /// The permit to finish or extend: that with the request's id, or else the requester's only one.
    func permit(among live: [Permit], of node: NodeID) throws(RefusalError) -> Permit {
        let matching = live.filter {
            request.permit == nil ? $0.claim.name == nil : $0.id == request.permit
        }
        let own = matching.filter { permit in
            // A unit may finish what a person has begun with sudo.
            let ignoresSudo =
                request.permit != nil || request.sender?.sudoUser == nil
                || permit.claim.sudoUser == nil
            return ignoresSudo
                ? permit.claim.principal == request.principal
                : permit.claim.isOwned(bySenderOf: request)
        }
        if own.count > 1 {
            throw RefusalError(
                .severalPermits(node, own.count, own.map(\.id.text).joined(separator: ", ")))
        }
        if let permit = own.first { return permit }
        throw RefusalError(
            matching.first.map { .anothersPermit(node, 1, $0.claim.owner) }
                ?? .noPermit(node, request.permit?.text))
    }

    /// The events of a plain `release` or `resume`.
    func eventsEndingClaims() throws(RefusalError) -> [Event] {
        let all = cluster.claims(on: node)
        var events = RequestAdmission(situation).eventsRejectingWaitingRequests(for: request) {
            $0.holdsNode && $0.node == node && $0.claimName == nil
        }
        events += try meant(among: all).flatMap { $0.eventsToEnd(.request) }
        // One event ends both the drain and the hold without an id.
        if let node, nodeState?.drained != nil, nodeState?.ordinaryHolds[nil] == nil {
            events.append(.node(.released(node, why: .request)))
        }
        if !events.isEmpty { return events }
        if !all.isEmpty {
            throw RefusalError(Refusal(.onlyNamedClaims, on: node))
        }
        // A script may release the node after its permit has ended normally.
        if nodeState?.lastPermitEnd?.why == .back || nodeState?.plannedStop != nil { return [] }
        throw RefusalError(.notHeld(node))
    }

    /// The caller's own claims. Without any, those of others: holds before a drain, and a drain before permits.
    private func meant(among all: [LiveClaim]) throws(RefusalError) -> [LiveClaim] {
        let own = all.filter { $0.claim.isOwned(bySenderOf: request) }
        var meant = (own.isEmpty ? all : own).filter { $0.claim.name == nil }
        if own.isEmpty, nodeState?.drained != nil || meant.contains(where: { $0.permit == nil }) {
            meant.removeAll { $0.permit != nil }
        }
        // This refuses what is unclear about the holds and pauses alone.
        do {
            let ordinary = meant.filter { $0.permit == nil }.map(\.claim)
            let ended = nodeState?.endedHolds ?? EndedHolds()
            _ = try request.order.unnamedClaims(among: ordinary, after: ended, at: now)
        } catch {
            throw RefusalError(Refusal(error, on: node))
        }
        guard let first = meant.first, let permit = first.permit else { return meant }
        if own.isEmpty, let nodeState, mayMeanEndedClaim(of: nodeState, insteadOf: permit) {
            throw RefusalError(.anothersPermit(nodeState.identity.node, 1, permit.claim.owner))
        }
        guard meant.dropFirst().allSatisfy({ isOfSamePerson($0, as: permit) }) else {
            throw RefusalError(Refusal(.severalOwners, on: node))
        }
        return meant
    }

    private func isOfSamePerson(_ other: LiveClaim, as permit: Permit) -> Bool {
        guard permit.claim.hasSameOwner(as: other.claim) else { return false }
        return other.permit.map { permit.sender?.session != nil && permit.sender == $0.sender }
            ?? true
    }

    /// The sender may repeat a release, or may not know that their own claim has ended.
    private func mayMeanEndedClaim(of nodeState: NodeState, insteadOf other: Permit) -> Bool {
        let ended = nodeState.endedHolds.recent(at: now)
        let mayLackAnEnd =
            LostPermits(situation).mayHaveLostHolds(of: nodeState)
            || ended.count == EndedHolds.countMax
        return mayLackAnEnd || !nodeState.endedHolds.recent(at: now, since: other.claim).isEmpty
            || ended.contains { $0.owner == request.principal }
    }
}
