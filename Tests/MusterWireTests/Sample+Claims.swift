import MusterModel

// Claims with names.
extension Sample {
    static let claimName = RequestID(unchecked: "ticket-4711")

    static let claimEvents: [Event] = [
        .node(.held(n3, namedClaim)), .node(.holdEnded(n3, permit.id, why: .request)),
        .cluster(.paused(namedClaim)), .cluster(.pauseEnded(permit.id, why: .expired)),
    ]

    static let claimState: ClusterState = {
        var (state, renewal) = (permitState, permit)
        (renewal.claim, renewal.isRenewal) = (namedClaim, true)
        renewal.sender?.sudoUser = namedClaim.sudoUser
        state.pauses[permit.id] = namedClaim
        state.nodes[n1]?.ordinaryHolds[permit.id] = namedClaim
        state.nodes[n1]?.permits?.all = [renewal]
        return state
    }()

    private static let namedClaim: Claim = {
        var claim = interval
        (claim.name, claim.id, claim.sudoUser) = (claimName, permit.id, Principal(unchecked: "ann"))
        return claim
    }()
}
