/// Rules 7.13 and 7.15: which hold or pause does a request begin, renew or end? Every kind of cluster asks this.
///
/// A name stands for one owner's piece of work. A claim with a name ends only by that name, by its id, or by
/// its expiry. Without a name, each owner has one claim, which a new request replaces.
///
/// For example, a playbook holds n2 as "deploy-17", fails, and runs again. The second request renews that
/// hold, and one `release` ends it. Bob's hold "kernel" of n2 stays all the time.
package struct ClaimOrder: Hashable, Sendable {
    /// The id of the request.
    package var id: RequestID
    package var principal: Principal
    /// Who has become the principal with sudo; nil if nobody has. It is a part of the owner.
    package var sudoUser: Principal?
    package var reason: String
    /// What the owner calls the work; nil if the request has no name.
    package var name: RequestID?

    package init(
        id: RequestID, principal: Principal, sudoUser: Principal?, reason: String, name: RequestID?
    ) {
        self.id = id
        self.principal = principal
        self.sudoUser = sudoUser
        self.reason = reason
        self.name = name
    }

    /// Whether the request comes from the owner of the claim.
    package func owns(_ claim: Claim) -> Bool {
        claim.principal == principal && claim.sudoUser == sudoUser
    }

    /// Refuses a name that another owner uses.
    package func checkName(among claims: [Claim], at now: Timestamp) throws(ClaimObjection) {
        let taken = claims.first { name != nil && $0.name == name && now < $0.until && !owns($0) }
        if let taken { throw .nameTaken(owner: taken.owner) }
    }

    // MARK: Beginning and renewing

    /// A claim that starts now.
    ///
    /// - Parameter rivals: all claims on the same node, or all pauses.
    package func newClaim(for length: Duration, at now: Timestamp, beside rivals: [Claim])
        throws(ClaimObjection) -> Claim
    {
        if length <= .zero || length > Claim.lengthMax { throw .outOfRange(length) }
        try checkName(among: rivals, at: now)
        var claim = Claim(since: now, until: now + length, principal: principal, reason: reason)
        (claim.name, claim.sudoUser) = (name, sudoUser)
        return claim
    }

    /// A new hold or pause, or the renewal of one of the claims.
    ///
    /// - Parameter others: further claims on the node whose names are taken.
    package func claim(
        for length: Duration, at now: Timestamp, among claims: Claims, beside others: [Claim] = []
    ) throws(ClaimObjection) -> Claim {
        var claim = try newClaim(for: length, at: now, beside: others + claims.all)
        if name != nil {
            let renewed = claims.all.first { $0.name == name }
            claim.id = renewed?.id ?? id
            claim.until = max(claim.until, renewed?.until ?? now)
        } else if let own = claims.all.first(where: { $0.name == nil && owns($0) }) {
            claim.id = own.id
        } else {
            claim.id = claims[nil] == nil ? nil : id
        }
        // The state forgets old requests, so an id can come a second time.
        if let other = claims[claim.id], other.name != name { throw .duplicate }
        if claims[claim.id] == nil, claims.all.count >= Claims.countMax {
            throw .unclear("there are \(Claims.countMax) claims already")
        }
        return claim
    }

    // MARK: Ending

    /// The holds or pauses that a `release` or `resume` means. Empty if there are none, or none with that id.
    ///
    /// - Parameter id: the claim that the request names by its id, whoever owns it.
    package func claimsToEnd(among all: [Claim], id: RequestID?, at now: Timestamp)
        throws(ClaimObjection) -> [Claim]
    {
        try checkName(among: all, at: now)
        let named = all.filter { name == nil || $0.name == name }
        if let id { return named.filter { $0.publicID == id } }
        if let name {
            if named.isEmpty { throw .noClaim(named: name) }
            return named
        }
        let meant = all.filter(isMeantWithoutName)
        if meant.isEmpty, let objection = objectionToEnding(all) { throw objection }
        return meant
    }

    /// Whether a `release` or `resume` with neither a name nor an id ends the claim.
    package func isMeantWithoutName(_ claim: Claim) -> Bool { claim.name == nil && owns(claim) }

    /// Why such a request leaves these claims; nil if there are none.
    package func objectionToEnding(_ claims: [Claim]) -> ClaimObjection? {
        if claims.contains(where: owns) { return .onlyNamedClaims }
        return claims.first.map { $0.name == nil ? .anothersClaim($0) : .onlyNamedClaims }
    }
}

/// Why a request cannot begin or end a claim.
package enum ClaimObjection: Error, Hashable, Sendable {
    case outOfRange(Duration)
    case nameTaken(owner: String)
    case duplicate
    case unclear(String)

    package static let onlyNamedClaims = unclear(
        "a claim with a name ends only by that name or by its id")

    static func anothersClaim(_ claim: Claim) -> Self {
        unclear("you have no claim, and that of \(claim.owner) ends only by its id")
    }

    /// The request names a claim that does not exist.
    package static func noClaim(named name: RequestID) -> Self {
        unclear("no claim has the name \(name)")
    }
    /// The request has the id of a claim that does not exist.
    package static func noClaim(withID id: RequestID) -> Self {
        unclear("no claim has the id \(id)")
    }
}
