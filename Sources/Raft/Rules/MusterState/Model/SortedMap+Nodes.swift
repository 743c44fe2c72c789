package import MusterModel

extension SortedMap where Key == NodeID, Value == NodeState {
    /// Whether this is the current identity of the node.
    package func isCurrent(_ identity: NodeIdentity) -> Bool {
        look(identity.node) { $0.identity } == identity
    }

    /// The state of the node, if this is its current identity.
    package func stateIfCurrent(_ identity: NodeIdentity) -> NodeState? {
        guard let nodeState = self[identity.node], nodeState.identity == identity else {
            return nil
        }
        return nodeState
    }

    /// Whether the node is up, has no pending removal, and is known by this identity.
    package func isUp(_ identity: NodeIdentity) -> Bool {
        guard let nodeState = self[identity.node] else { return false }
        return nodeState.agent.isHeard && nodeState.removal == nil
            && nodeState.identity == identity
    }

    /// Whether two different nodes announce the same host and port. Addresses without a port never
    /// match, because one host may run several servers.
    package func shareAddress(_ one: NodeID, _ other: NodeID) -> Bool {
        guard one != other, let address = look(one, { $0.address }) else { return false }
        return look(other) { $0.address } == address && address.contains(":")
    }

    /// The most important problem that would keep the successor's server from starting after the
    /// node has left; nil if its agent reports none.
    package func problemPreventingStart(of successor: NodeID, insteadOf node: NodeID)
        -> NodeProblem?
    {
        guard let nodeState = self[successor] else { return nil }
        // If both nodes have the same address, the "wrong server" there is the old member. It will
        // be stopped, so ignore that problem.
        let sharesAddress = !nodeState.address.isEmpty && nodeState.address == self[node]?.address
        return nodeState.problems.first {
            $0.preventsStart && !(sharesAddress && $0.code == .wrongServer)
        }
    }
}
