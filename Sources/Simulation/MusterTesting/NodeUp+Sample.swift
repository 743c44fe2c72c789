package import MusterModel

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
