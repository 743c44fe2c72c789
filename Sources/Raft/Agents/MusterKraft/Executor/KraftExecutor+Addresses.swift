internal import MusterAgent
internal import MusterModel

// The addresses at which controllers call each other. Each agent checks that of its own controller
// and those of all voters: some have no agent, and some addresses work only from some machines.

extension KraftExecutor {
    /// The controllers that cannot be called, by their numbers.
    typealias Faults = [Int32: KraftRoutes.Fault]

    /// - Parameter anew: whether earlier checks do not count.
    func faults(_ disk: KraftDisk, _ sight: KraftSight, anew: Bool = false) async -> Faults {
        let others = sight.quorum?.voters.filter { $0.seat.id != disk.id }
        let all = ([disk.id] + (others ?? []).map(\.seat.id)).compactMap(sight.route(to:))
        // A voter that does not fetch is not in contact anyway, and its machine may never answer.
        let due = all.filter { $0.id == disk.id || sight.isFetching($0.id) }
        await routes.check(due, anew: anew)
        var found = Faults()
        for route in all { found[route.id] = routes.fault(of: route) }
        return found
    }

    /// Names the lasting faults. The leader leaves out those that a voter's own agent reports.
    /// A follower names only its own; it reports the others as members that it does not reach.
    func problems(
        _ faults: Faults, _ disk: KraftDisk, _ sight: KraftSight, _ roster: KraftRoster
    ) -> [NodeProblem] {
        faults.sorted { $0.key < $1.key }.compactMap { id, fault in
            let node = KraftSeat.node(of: id)
            guard fault.isLasting, id == disk.id || sight.quorum?.leader == disk.id else {
                return nil
            }
            if id != disk.id, !sight.isFetching(id) || roster.reports(.addressWrong, of: node) {
                return nil
            }
            // `addressWrong` would count against the leader itself.
            return NodeProblem(
                id == disk.id ? .addressWrong : .alarm, kind: "listenerUnusable",
                about: [node.text], group: KraftOptions.group,
                "\(node) \(fault.text), so it is of no use in an election",
                advice: "correct its advertised.listeners, and "
                    + NodeProblem.adviceToRestart(node, in: folder.mark.cluster))
        }
    }

    /// The listeners of a controller that is to vote.
    ///
    /// Kafka names only its address for the listener that the agent uses. If there are several, the
    /// controller is asked for the others.
    func endpoints(
        of id: Int32, _ sight: KraftSight
    ) async throws(KafkaProblem) -> [KraftEndpoint] {
        let (node, listener) = (KraftSeat.node(of: id), sight.server.listener)
        guard let address = sight.controllers.address(of: id) else {
            throw .failed("\(node) has not registered an address for the agent's listener yet")
        }
        if sight.server.listeners.count < 2 {
            return [KraftEndpoint(listener: listener, address: address)]
        }
        let server = try await client.ask(address) { connection throws(KafkaProblem) in
            try KraftServer(id, asking: connection)
        }
        let endpoints = server.endpoints(on: address.host)
        guard endpoints.contains(where: { $0.listener == listener }) else {
            throw .failed(
                "\(node) has no listener \(listener) with a fixed port; add it to its listeners "
                    + "and controller.listener.names")
        }
        return endpoints
    }
}
