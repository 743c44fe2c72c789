package import MusterModel

extension SortedMap where Key == NodeID, Value == NodeState {
    /// Whether this is the current identity of the node.
    package func isCurrent(_ identity: NodeIdentity) -> Bool {
        look(identity.node) { $0.identity } == identity
    }

    /// The state of the node, if this is its current identity.
    package func current(_ identity: NodeIdentity) -> NodeState? {
        guard let known = self[identity.node], known.identity == identity else { return nil }
        return known
    }

    /// Whether the node is up, has no pending removal, and is known by this identity.
    package func isUp(_ identity: NodeIdentity) -> Bool {
        guard let known = self[identity.node] else { return false }
        return known.liveness == .up && known.removal == nil && known.identity == identity
    }

    /// Whether two nodes announce the same server. An address without a port may be a machine with
    /// several servers.
    package func shareAddress(_ one: NodeID, _ other: NodeID) -> Bool {
        guard one != other, let address = look(one, { $0.address }) else { return false }
        return look(other) { $0.address } == address && address.contains(":")
    }

    /// The most important problem that would keep the successor's server from starting after the
    /// node has left; nil if its agent reports none.
    package func problemAtStart(of successor: NodeID, insteadOf node: NodeID) -> NodeProblem? {
        guard let known = self[successor] else { return nil }
        // If both have one address, the server that runs there is the old member, which will stop.
        let sharesAddress = !known.address.isEmpty && known.address == self[node]?.address
        return known.problems.first {
            $0.preventsStart && !(sharesAddress && $0.code == .wrongServer)
        }
    }
}
