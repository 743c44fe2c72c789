import MusterList
import MusterModel

/// Which nodes of a list does a diagnosis need?
///
/// Nothing can be found about a member that simply works, or about a node that is simply gone. The findings about
/// the whole list only ask whether some member works. So one of those stands for all.
///
/// For example, n2 of 100,000 members is down. The diagnosis gets n1 and n2, and finds what it would find with all.
enum NoteworthyNodes {
    /// In no order, and perhaps with repetitions.
    static func among(_ nodes: some Sequence<ListedNode>) -> [NodeID] {
        var names: [NodeID] = []
        var hasWorkingMember = false
        var holders = [String: NodeID](minimumCapacity: nodes.underestimatedCount)
        for node in nodes {
            if node.claimsAddress,
                let other = holders.updateValue(node.name, forKey: node.profile.address)
            {
                names += [other, node.name]
            }
            if !node.isRoutine {
                names.append(node.name)
            } else if node.isMember, !hasWorkingMember {
                names.append(node.name)
                hasWorkingMember = true
            }
        }
        return names
    }
}

extension ListedNode {
    /// Whether it is a ready member or gone, and nothing is planned, asked or doubted about it.
    fileprivate var isRoutine: Bool {
        guard holds.all.isEmpty, drains.all.isEmpty, rival == nil, copy == nil, removal == nil,
            replacement == nil, refusalInEffect == nil
        else { return false }
        if isMember { return notReady == nil && !isDataUnconfirmed }
        if liveness == .down { return true }
        return isLeaving && departure != nil && !isDataUnconfirmed
    }

    fileprivate var claimsAddress: Bool {
        liveness != .down && departure == nil && displacement == nil && !profile.address.isEmpty
    }
}
