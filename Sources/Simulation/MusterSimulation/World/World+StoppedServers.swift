internal import MusterFleet
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterTesting
internal import MusterWire

// Servers that crash while their agents live and say so. Their leader does not notice that at once.

extension World {
    /// Stops the servers of a node. Often somebody asks to remove another node just then.
    mutating func stopServers(_ index: Int) {
        haltServers(index)
        if options.operatorInterval != nil {
            let other = nodes[(index + 1) % nodes.count].identity.node
            request(.remove(node: other), in: dice.time(300, 2500))
        }
    }

    mutating func haltServers(_ index: Int) {
        let node = nodes[index].identity.node
        nodes[index].serverStops += 1
        for (group, server) in nodes[index].servers where server.isRunning {
            nodes[index].servers.update(group) { $0.isRunning = false }
            nodes[index].stopped.append(group)
        }
        nodes[index].lastLed = SortedMap()
        groups.updateAll { $0.stepDown(node) }
        tell("the servers of \(node) stop")
    }

    /// Starts the servers that have crashed, if they are still there.
    mutating func restartServers(_ index: Int) {
        for group in nodes[index].stopped {
            nodes[index].servers.update(group) { $0.isRunning = true }
        }
        nodes[index].stopped = []
    }

    /// A proof of the manager's decision that counts a voter, although the manager had read from its
    /// agent that its server has stopped; nil if there is none.
    func countsStoppedServer(_ index: Int, _ record: NewRecord) -> Breach? {
        guard coverage.faults[WorldFault.Kind.serverStop.rawValue] != nil, let value = record.value,
            JournalEnvelope(of: value)?.cluster == Self.cluster,
            let decision = reference.decision(in: value), let newest = decision.evidence?.newest,
            let heard = managers[index].loop?.evidence(of: Self.cluster)
        else { return nil }
        for case .command(.issued(_, let proofs)) in decision.events {
            for proof in proofs {
                for node in proof.healthy {
                    guard let own = heard.groups[proof.group]?.members[node]?.own,
                        own.state == .stopped, decision.at - own.heard.appended <= paced(3000),
                        own.identity.store == state.nodes[node]?.identity.store,
                        own.heard.position.partition == newest.position.partition,
                        own.heard.position.offset <= newest.position.offset
                    else { continue }
                    return Breach(.changesAreProved, "a proof counts \(node), which has stopped")
                }
            }
        }
        return nil
    }
}
