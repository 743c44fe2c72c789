internal import MusterModel

/// What a controller and the leader of the controllers answered at one moment.
struct KraftSight: Sendable {
    var server: KraftServer
    var controllers: KraftControllers
    /// The leader's view; nil if there is no leader.
    var quorum: KraftQuorum?

    /// How the other controllers call this one; nil if that is not known.
    func route(to id: Int32) -> KraftRoutes.Route? {
        let registered = controllers.address(of: id)
        var endpoints = quorum?.endpoints[id]
        if id == server.id, let registered {
            // The voters may have an earlier address of this number, until its old disk has left.
            let own = server.endpoints(on: registered.host)
            if own.first?.listener == server.listener { endpoints = own }
        }
        guard let endpoints else { return nil }
        let address = endpoints.first { $0.listener == server.listener }?.address
        return KraftRoutes.Route(
            id: id, cluster: controllers.cluster, listener: server.listener, address: address,
            canAsk: server.listeners.count < 2 || address == registered)
    }

    /// Whether the voter with this number runs and reaches the leader.
    func isFetching(_ id: Int32) -> Bool {
        guard let quorum else { return false }
        return quorum.voters.contains { $0.seat.id == id && quorum.isRecent($0) }
    }

    /// What a removal leaves behind.
    private static var registration: NodeProblem {
        var problem = NodeProblem(
            .other, kind: "registrationStays", group: KraftOptions.group,
            "Kafka keeps a removed controller registered, without a vote")
        problem.followsRemoval = true
        return problem
    }

    /// The problems that the settings of the controller cause, and what its removal would cause.
    func problems(of seat: KraftSeat) -> [NodeProblem] {
        var found: [NodeProblem] = []
        if server.joinsByItself {
            found.append(
                NodeProblem(
                    .other, kind: "joinsByItself", group: KraftOptions.group,
                    "a removed controller makes itself a voter again",
                    advice: "set controller.quorum.auto.join.enable=false"))
        }
        if server.isBroker {
            found.append(
                NodeProblem(
                    .other, kind: "alsoBroker", group: KraftOptions.group,
                    "the controller \(seat.id) is also a broker, so Muster never stops or clears it",
                    advice: "run controllers and brokers as separate processes"))
        }
        if quorum?.voters.contains(where: { $0.seat == seat }) == true {
            found.append(Self.registration)
        }
        let others = (quorum?.voters ?? []) + (quorum?.observers ?? [])
        let isListed = others.contains { $0.seat == seat }
        if !isListed, let quorum,
            let other = others.first(where: { $0.seat.id == seat.id && quorum.isRecent($0) })
        {
            found.append(
                NodeProblem(
                    .wrongServer, kind: "otherDisk", about: ["\(other.seat.directory)"],
                    group: KraftOptions.group,
                    "the controller \(seat.id) runs on another disk, \(other.seat.directory)",
                    advice: "correct --data: it needs the controller's metadata.log.dir"))
        }
        return found
    }
}
