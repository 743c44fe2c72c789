/// What holds, permits and pauses have in common: somebody's work, for a limited time (rule 7.13).
package struct Claim: Hashable, Sendable {
    package var since: Timestamp
    package var until: Timestamp
    package var principal: Principal
    package var reason: String
    /// Who has become the principal with sudo; nil if nobody has. It is a part of the owner.
    package var sudoUser: Principal?
    /// What its owner calls the work; nil if the request had no name.
    package var name: RequestID?
    /// Its key in `Claims`. It is nil in a `Permit`, which has an id of its own.
    package var id: RequestID?

    package init(since: Timestamp, until: Timestamp, principal: Principal, reason: String) {
        self.since = since
        self.until = until
        self.principal = principal
        self.reason = reason
    }

    /// The default length of a claim.
    package static let lengthDefault: Duration = .seconds(3600)
    /// The maximum length.
    package static let lengthMax: Duration = .seconds(24 * 3600)

    /// With it, anybody can end a hold or a pause. A claim without an id is known by its beginning.
    package var publicID: RequestID { id ?? RequestID(unchecked: "c-\(since)") }

    /// Whether the same person has made both claims.
    package func hasSameOwner(as other: Claim) -> Bool {
        principal == other.principal && sudoUser == other.sudoUser
    }

    /// The owner for people, such as "ann as root".
    package var owner: String { (sudoUser.map { "\($0) as " } ?? "") + principal.text }

    /// The owner and the work for people, such as "ann for ticket-4711 (new kernel)".
    package var label: String {
        owner + (name.map { " for \($0)" } ?? "") + (reason.isEmpty ? "" : " (\(reason))")
    }
}
