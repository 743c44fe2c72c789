/// Does the list consist of the nodes that run and want to stay, each with the data?
struct ConvergenceJudge {
    let history: ClusterHistory

    /// The first difference between the list and the truth; nil if there is none.
    var difference: String? {
        let members = history.published.members
        for (name, node) in history.nodes.sorted(by: { $0.key < $1.key }) {
            guard let member = members.first(where: { $0.node == name }) else {
                if node.isRunning && !node.isLeaving { return "\(name) runs, and is no member" }
                continue
            }
            if !node.isRunning { return "\(name) is dead, and still a member" }
            if !member.isUp { return "\(name) runs, and does not count as up" }
            if history.plan.hasData && !member.isSynced { return "\(name) is not synced" }
            let isLastCopy = history.plan.hasData && members.count == 1
            if node.isLeaving && !isLastCopy { return "\(name) wants to leave, and is a member" }
        }
        return nil
    }

    func judge() throws(ListBreach) {
        if let difference {
            throw ListBreach(.convergence, "in \(history.plan.name), \(difference)")
        }
        if let open = history.requests.first(where: { $0.outcome ?? .accepted == .accepted }) {
            throw ListBreach(.convergence, "the request \(open.id) has no final answer")
        }
    }
}
