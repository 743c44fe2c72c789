import MusterAdmission
import MusterLiveness
package import MusterModel
import MusterState
package import MusterVerdicts

/// Rules 7.13 and 7.15: which permit, hold or pause does a request begin, renew or end?
///
/// `ClaimOrder` has the rules for holds and pauses. This type adds permits, and the requests that wait for
/// evidence.
package struct ClaimRequest: RuleComponent {
    package let situation: Situation
    private let request: Request

    package init(_ situation: Situation, _ request: Request) {
        self.situation = situation
        self.request = request
    }

    private var name: RequestID? { request.claimName }
    /// Nil for a pause.
    private var node: NodeID? { request.action.node }
    private var claimsWithName: [LiveClaim] {
        cluster.claims(on: node).filter { name != nil && $0.claim.name == name }
    }

    private var claimsOnNode: [Claim] { cluster.claims(on: node).map(\.claim) }

    var refusalIfNameIsTaken: Refusal? {
        do {
            try request.order.checkName(among: claimsOnNode, at: now)
            return nil
        } catch {
            return Refusal(error, on: node)
        }
    }

    // MARK: Beginning and renewing

    /// A claim that starts now.
    func newClaim(for length: Duration) throws(RefusalError) -> Claim {
        do {
            return try request.order.newClaim(for: length, at: now, beside: claimsOnNode)
        } catch {
            throw RefusalError(Refusal(error, on: node))
        }
    }

    /// A new hold or pause, or the renewal of one in the list.
    func claim(for length: Duration, among claims: Claims) throws(RefusalError) -> Claim {
        do {
            return try request.order.claim(
                for: length, at: now, among: claims, beside: claimsOnNode)
        } catch {
            throw RefusalError(Refusal(error, on: node))
        }
    }

    // MARK: Ending

    /// The events of `release` and `resume`.
    package func eventsEndingClaims() throws(RefusalError) -> [Event] {
        try throwIfRefused(node.flatMap(RequestAdmission(situation).refusalIfUnknown))
        let events =
            if let id = request.permit {
                try eventsEndingClaim(id)
            } else if let name {
                try eventsEndingClaims(named: name)
            } else {
                try eventsEndingClaimsWithoutName()
            }
        if events.isEmpty { return [] }
        let deadlines = RemovalDeadlines(situation)
        return events
            + (node.map { deadlines.eventsRestartingDelay(of: $0, because: .released) }
                ?? deadlines.eventsRestartingAllDelays(because: .released))
    }

    /// The events that reject the owner's earlier requests under this name, which would bring the claim back.
    var eventsTakingBackRequests: [Event] {
        name == nil ? [] : eventsRejectingRequests(where: isOfSameWork)
    }

    /// A plain `release` or `resume` ends no permit, because several people may work as one user.
    private func eventsEndingClaimsWithoutName() throws(RefusalError) -> [Event] {
        let own = cluster.claims(on: node).filter {
            $0.permit == nil && request.order.isMeantWithoutName($0.claim)
        }
        var events = eventsRejectingRequests(where: isOfSameWork)
        events += own.flatMap { $0.eventsToEnd(.request) }
        // One event ends both the drain and the hold without an id. A drain has no owner.
        if let node, nodes[node]?.drained != nil, nodes[node]?.ordinaryHolds[nil] == nil {
            events.append(.node(.released(node, why: .request)))
        }
        if !events.isEmpty { return events }
        let objection = request.order.objectionToEnding(claimsOnNode)
        throw RefusalError(objection.map { Refusal($0, on: node) } ?? .notHeld(node))
    }

    private func eventsEndingClaims(named name: RequestID) throws(RefusalError) -> [Event] {
        try throwIfRefused(refusalIfNameIsTaken)
        let events = eventsTakingBackRequests + claimsWithName.flatMap { $0.eventsToEnd(.request) }
        if events.isEmpty {
            throw RefusalError(Refusal(.noClaim(named: name), on: node))
        }
        return events
    }

    /// Ends a claim or its waiting request, whoever owns it. If it has already ended, nothing happens.
    ///
    /// With a name too, the owner takes back a request whose answer has not arrived. A renewal stays then,
    /// because the owner relies on the earlier grant.
    private func eventsEndingClaim(_ id: RequestID) throws(RefusalError) -> [Event] {
        try throwIfRefused(refusalIfNameIsTaken)
        let candidates =
            name == nil
            ? cluster.claims(on: node) : claimsWithName.filter { $0.permit?.isRenewal != true }
        let events =
            eventsRejectingRequests { $0.id == id && (name == nil || isOfSameWork($0)) }
            + candidates.filter { $0.id == id }.flatMap { $0.eventsToEnd(.request) }
        if events.isEmpty, !cluster.requests.contains(where: { $0.id == id }) {
            throw RefusalError(
                node.map { .noPermit($0, id.text) }
                    ?? Refusal(.noClaim(withID: id), on: nil))
        }
        return events
    }

    private func isOfSameWork(_ other: Request) -> Bool {
        other.claimName == name && other.principal == request.principal
            && other.sender?.sudoUser == request.sender?.sudoUser
    }

    private func eventsRejectingRequests(where isMeant: (Request) -> Bool) -> [Event] {
        cluster.waiting.filter {
            $0.request.action.holdsNode && $0.request.action.node == node && isMeant($0.request)
        }
        .flatMap { $0.rejectionEvents(.supersededBy(node, request.id.text)).all }
    }
}

extension LiveClaim {
    func eventsToEnd(_ why: Event.ReleaseReason) -> [Event] {
        switch self {
        case .permit(let node, let permit): permit.eventsToEnd(on: node, why)
        case .hold(let node, let hold):
            [.node(hold.id.map { .holdEnded(node, $0, why: why) } ?? .released(node, why: why))]
        case .pause(let pause):
            [.cluster(pause.id.map { .pauseEnded($0, why: why) } ?? .resumed(why: why))]
        }
    }
}
