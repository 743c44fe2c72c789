internal import MusterModel

// Rule 6.14: a member that still runs stays while its successor could not start.

extension GroupContext {
    /// The refusal if the member still runs, and the agent of its successor reports that it could not
    /// start its server; nil otherwise.
    func cannotStart(_ successor: NodeID, insteadOf node: NodeID) -> Refusal? {
        guard successor != node,
            let problem = decider.problemAtStart(of: successor, insteadOf: node),
            stillRuns(node), !isRunning(successor)
        else { return nil }
        return .cannotStart(in: group, successor, node, problem.sentence)
    }

    /// Whether the server of a member runs with its data. Its own agent knows that best. If that says
    /// nothing, the leader's contact counts.
    private func stillRuns(_ node: NodeID) -> Bool {
        guard let view = view(of: node), !isLost(node, on: view.member.store) else { return false }
        if let state = ownState(node) { return state != .stopped }
        return view.contactAge.map { $0 <= policy.lease } ?? false
    }
}

extension Decider {
    /// Whether two nodes announce the same server. An address without a port may be a machine with
    /// several servers.
    func shareAddress(_ one: NodeID, _ other: NodeID) -> Bool {
        guard one != other, let address = nodes.look(one, { $0.address }) else { return false }
        return nodes.look(other) { $0.address } == address && address.contains(":")
    }

    /// The most important problem that would prevent the start of the successor's server after the
    /// node has left; nil if its agent reports none.
    func problemAtStart(of successor: NodeID, insteadOf node: NodeID) -> NodeProblem? {
        guard let known = nodes[successor] else { return nil }
        // The server at a shared address is the old member, which makes room.
        let sharesAddress = !known.address.isEmpty && known.address == nodes[node]?.address
        return known.problems.first {
            $0.preventsStart && !(sharesAddress && $0.code == .wrongServer)
        }
    }
}
