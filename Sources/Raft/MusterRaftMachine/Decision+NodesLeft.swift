internal import MusterModel

extension Decision {
    /// The nodes that the decision takes out of groups.
    ///
    /// - Parameter groups: those of the state that it extends.
    func nodesLeft(_ groups: SortedMap<GroupID, GroupState>) -> [NodeID] {
        var left: [NodeID] = []
        for event in events {
            let (name, rest): (GroupID, [Member])
            switch event {
            case .group(.configurationObserved(let group, _, let members, _)):
                (name, rest) = (group, members)
            case .group(.deleted(let group)), .group(.recreated(let group)):
                (name, rest) = (group, [])
            default: continue
            }
            for member in groups[name]?.configuration?.members ?? []
            where !rest.contains(where: { $0.node == member.node }) {
                left.append(member.node)
            }
        }
        return left
    }
}
