import MusterModel
import MusterState
import MusterVerdicts

/// Rule 7.15: which claim does a request without a name mean?
///
/// It never means a claim with a name, or that of another owner.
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
        let own = all.filter { request.order.isMeantWithoutName($0.claim) }
        if let permit = own.first?.permit,
            !own.dropFirst().allSatisfy({ isOfSameSession($0, as: permit) })
        {
            throw RefusalError(Refusal(.severalOwners, on: node))
        }
        var events = ClaimRequest(situation, request).eventsRejectingOwnRequests
        events += own.flatMap { $0.eventsToEnd(.request) }
        // One event ends both the drain and the hold without an id. A drain has no owner.
        if let node, nodeState?.drained != nil, nodeState?.ordinaryHolds[nil] == nil {
            events.append(.node(.released(node, why: .request)))
        }
        if !events.isEmpty { return events }
        if let node, let other = all.first(where: { $0.permit != nil && $0.claim.name == nil }) {
            throw RefusalError(.anothersPermit(node, 1, other.claim.owner))
        }
        if let objection = request.order.objectionToEnding(all.map(\.claim)) {
            throw RefusalError(Refusal(objection, on: node))
        }
        // A script may release the node after its permit has ended normally.
        if nodeState?.lastPermitEnd?.why == .back || nodeState?.plannedStop != nil { return [] }
        throw RefusalError(.notHeld(node))
    }

    /// Several people may work as one user.
    private func isOfSameSession(_ other: LiveClaim, as permit: Permit) -> Bool {
        other.permit.map { permit.sender?.session != nil && permit.sender == $0.sender } ?? true
    }
}
