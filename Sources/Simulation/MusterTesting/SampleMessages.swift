package import MusterModel

extension Request {
    /// A request of the operator "ann" that is valid for a minute.
    package static func ofOperator(_ id: String, _ action: Action, overrides: [Override] = [])
        -> Request
    {
        Request(
            id: RequestID(unchecked: id), principal: Principal(unchecked: "ann"), reason: "test",
            validFor: .seconds(60), onlyAt: nil, overrides: overrides, action: action)
    }
}

extension NodeUp {
    /// The announcement of a voter without an address, a zone or an engine cluster.
    package static func voter(
        _ identity: NodeIdentity, boot: BootID, isBlank: Bool = false, groups: [NodeGroup]
    ) -> NodeUp {
        NodeUp(
            identity: identity, boot: boot, role: .voter, blank: isBlank, engine: nil, address: "",
            zone: "", groupsVersion: 1, groups: groups)
    }
}
