import MusterModel

// Engines that lack evidence, have ids of their own, and place groups themselves.
extension Sample {
    static let inventory: Inventory = {
        var inventory = Inventory()
        inventory.ids = [Inventory.MemberID("7", store: identity.store)]
        inventory.protected = [ProtectedGroups("orders", copies: [n1], behind: [n3])]
        inventory.protected[0].outlivesRemoval = true
        return inventory
    }()

    static let inventoryReport: GroupsReport = {
        var member = MemberView(
            member: Member(node: n1, store: nil, role: .voter), match: nil, contactAge: nil)
        member.isCurrent = true
        var view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(3), index: LogIndex(1)),
            commit: LogIndex(0), firstIndex: nil, members: [member])
        view.missing.values = MissingEvidence.Value.allCases
        let group = GroupReport(
            group: g1, state: .leader, term: Term(3), leader: n1, applied: nil, view: view)
        var report = GroupsReport(observer: identity, groups: [group])
        report.inventory = inventory
        return report
    }()

    static let inventoryEvents: [Event] = {
        var (weaker, capabilities) = (proof, Capabilities())
        (weaker.missing, capabilities.votesOnStart) = (MissingEvidence([.term]), true)
        return [
            .node(.inventoryChanged(n3, inventory)),
            .node(
                .groupsChanged(
                    n3, version: 2,
                    groups: [NodeGroup(group: g1, capabilities: capabilities, applied: nil)])),
            .removal(.blocked(n3, .protectedCopy(n3, "orders"), proofs: [weaker])),
        ]
    }()

    static let inventoryState: ClusterState = {
        var state = ClusterState(id: cluster, genesis: hash(1))
        var node = NodeState(upLeast, at: time(1))
        (node.identity.node, node.inventory) = (n1, inventory)
        state.nodes[n1] = node
        return state
    }()
}
