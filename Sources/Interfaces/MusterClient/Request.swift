internal import MusterModel
internal import MusterWire

/// A request for a change, with its author and conditions.
public struct Request: Hashable, Sendable {
    /// The change.
    public var wish: MembershipChange
    /// The reason, for readers of the journal.
    public var reason: String
    /// The author.
    public var principal: String
    /// A repeated id has no second effect. Keep it to repeat the request after an error.
    public var id: String
    /// How long after its append the request may still be decided.
    public var validity: Duration = .seconds(60)
    /// The request is refused at any other version of the membership; nil: it is valid for all.
    public var onlyAtVersion: UInt64?
    /// The policies to override.
    public var overrides: [MembershipChange.Override] = []
    /// The id of anybody's claim that `release` or `resume` ends, as `muster status` shows it; nil: they
    /// end only the author's own.
    public var claim: String?

    /// A request for any version, without overrides.
    ///
    /// - Parameter id: nil: a random one.
    public init(
        _ wish: MembershipChange, because reason: String, as principal: String, id: String? = nil
    ) {
        self.wish = wish
        self.reason = reason
        self.principal = principal
        self.id = id ?? Cluster.random()
    }

    func core() throws(ClientError) -> MusterModel.Request {
        var request = MusterModel.Request(
            id: try ClientError.name(id, "request"),
            principal: try ClientError.name(principal, "principal"), reason: reason,
            validFor: validity, onlyAt: onlyAtVersion.map { MembershipVersion($0) },
            overrides: overrides.map(\.core), action: try wish.core())
        request.sender = .here()
        if let claim { request.permit = try ClientError.name(claim, "claim") }
        return request
    }
}

extension MusterModel.Request {
    /// A request with a random id, for an action that is no `MembershipChange`.
    init(_ action: Action, because reason: String, as principal: String) throws(ClientError) {
        self.init(
            id: try ClientError.name(Cluster.random(), "request"),
            principal: try ClientError.name(principal, "principal"), reason: reason,
            validFor: Self.validityDefault, onlyAt: nil, overrides: [], action: action)
        sender = .here()
    }
}
