internal import MusterModel
internal import MusterWire

/// What Muster knows of the controllers' nodes, and which store each directory of Kafka stands for.
struct KraftRoster: Sendable {
    var records: SortedMap<NodeID, MemberRecord>
    /// The agent's own node, which may not be announced yet.
    var own: NodeIdentity

    /// The store of a replica; nil if its node has never had an agent.
    ///
    /// A member keeps its store until it has left the group, even if its node has a newer one on the
    /// same directory.
    func store(of seat: KraftSeat) -> StoreID? {
        let present = seat.node == own.node ? own.store : records[seat.node]?.store
        guard let present else { return nil }
        return [member(seat.node)?.store, present].compactMap { $0 }.first(where: seat.carries)
            ?? seat.directory
    }

    /// Whether Muster has added this replica as a learner.
    func isLearner(_ seat: KraftSeat) -> Bool {
        guard let member = member(seat.node) else { return false }
        return member.role == .learner && seat.carries(member.store)
    }

    /// Whether the agent's node is no known member on its store, and votes in a quorum without any
    /// other known voter.
    func isSeparate(_ quorum: KraftQuorum) -> Bool {
        let others = records.keys.filter { $0 != own.node && member($0)?.role == .voter }
        let voters = quorum.voters.map(\.seat.node)
        return member(own.node)?.store != own.store && voters.contains(own.node) && !others.isEmpty
            && !others.contains(where: voters.contains)
    }

    /// Whether Muster knows voters, and the agent's node is none of them.
    var isOutside: Bool {
        member(own.node)?.role != .voter && records.keys.contains { member($0)?.role == .voter }
    }

    func reports(_ code: NodeProblem.Code, of node: NodeID) -> Bool {
        records[node]?.problems.contains { $0.code == code } ?? false
    }

    /// The node in the configuration that Muster knows.
    private func member(_ node: NodeID) -> (role: MemberRole, store: StoreID)? {
        guard let record = records[node],
            let entry = record.groups.first(where: { $0.group == KraftOptions.group }),
            let role = entry.role
        else { return nil }
        return (role, entry.store ?? record.store)
    }
}
