import MusterModel

// Wanted and proved copies, and last copies that are missing or given up.
extension Sample {
    private static let lastCopies: [LastCopies.Disk] = {
        var groups = ProtectedGroups("audit", copies: [n1])
        (groups.kind, groups.storage) = ("stream", .disk)
        (groups.wanted, groups.isProved) = (1, true)
        return [LastCopies.Disk(identity.store, groups: [groups])]
    }()

    private static let waiver = LastCopies.Waiver(
        lastCopies, by: Principal(unchecked: "ann"), risks: AcceptedRisks(groups: ["audit"]))

    static let copyEvents: [Event] = [
        .node(.copiesMissed(n1, lastCopies)), .node(.copiesGivenUp(n1, waiver)),
        .removal(.blocked(n3, .copiesPending("the stream orders"), proofs: [])),
    ]

    static let endOfRisks: [Event] = [.node(.acceptedRisksEnded(n1))]

    static let copyState: ClusterState = {
        var (state, copies) = (inventoryState, LastCopies())
        copies.apply(waiver)
        copies.missing = lastCopies
        state.nodes.update(n1) { $0.lastCopies = copies }
        return state
    }()
}
