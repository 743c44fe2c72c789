internal import MusterFleet
internal import MusterModel
internal import MusterViews

// A person who does on the machines what `muster status` says.

extension World {
    /// - Returns: false if there is nothing to do, or if it was done recently.
    mutating func carryOut(_ work: Handwork) throws -> Bool {
        if let last = done[work], now - last <= Self.patience / 6 { return false }
        let hasActed =
            switch work {
            case .startAgent(let node): restartAgent(of: node)
            case .checkServer(let node): startServers(of: node)
            case .restartLeader(let group): restartLeader(of: group)
            case .emptyDisk(let node): try emptyDisk(of: node)
            case .recover(let group): recoverByHand(group)
            }
        if hasActed { done[work] = now }
        return hasActed
    }

    private mutating func restartAgent(of node: NodeID) -> Bool {
        guard let index = place(of: node), nodes[index].process != nil else { return false }
        crashAgent(index)
        add(.beginAgent(index), in: .milliseconds(500))
        return note("starts an agent again")
    }

    private mutating func restartLeader(of group: GroupID) -> Bool {
        guard let leader = groups[group]?.leader else { return false }
        groups.update(group) { $0.stepDown(leader) }
        return note("starts the leader of a disputed group again")
    }

    /// Starts the servers of a member, with their data if the engine does not transfer it. Only mistakes
    /// of people are mended, and voters that were away for longer than the log reaches: Muster has to start
    /// the members that it has added itself.
    private mutating func startServers(of node: NodeID) -> Bool {
        guard let index = place(of: node) else { return false }
        var hasStarted = false
        for (group, model) in groups {
            guard model.members[node]?.store == nodes[index].identity.store else { continue }
            var server = nodes[index].servers[group] ?? .init(isRunning: false, log: nil)
            let lacksData = model.isOutOfReach(server.log ?? 0)
            if server.isRunning && !lacksData { continue }
            let isLeftBehind = server.isRunning && server.log != nil && model.hasVoter(node)
            guard isLeftBehind || drifted.contains(group) || strayed.contains(node) else {
                continue
            }
            server.isRunning = true
            if lacksData { (server.log, server.term) = (model.commit, model.term) }
            nodes[index].servers[group] = server
            hasStarted = true
        }
        return hasStarted && note("starts the server of a member")
    }

    private mutating func emptyDisk(of node: NodeID) throws -> Bool {
        guard let index = place(of: node) else { return false }
        // The advice is only for a separate group that is a mistake.
        if state.nodes[node]?.strays.isEmpty == false, isRightToAccept(node) { return false }
        let voter = SimulatedGroup.Seat(store: nodes[index].identity.store, role: .voter)
        for (group, model) in groups
        where model.members[node] == voter && isNeeded(node, model.members) {
            throw violation(.adviceHarmsNothing, "\(group) needs the disk of \(node)")
        }
        crashNode(index)
        crashAgent(index)
        replaceDisk(index)
        startNode(index)
        return note("moves the data of a node away")
    }
}
