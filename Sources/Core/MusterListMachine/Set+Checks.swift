import MusterList
import MusterValues

extension Set<ListCheck> {
    /// The checks in the order of `MemberList.allChecks`. Those about the manager are left out.
    var inOrder: [ListCheck] {
        var (nodes, removals) = ([NodeID](), [NodeID]())
        for check in self {
            switch check {
            case .node(let node): nodes.append(node)
            case .removal(let node): removals.append(node)
            case .periodic, .blindness, .announcements: break
            }
        }
        return (contains(.periodic) ? [.periodic] : []) + nodes.sorted().map(ListCheck.node)
            + removals.sorted().map(ListCheck.removal)
    }
}
