internal import MusterAgent
internal import MusterFleet
internal import MusterModel
internal import MusterState

/// A healthy cluster with one group, in which a test plants what a faulty Muster would do.
///
/// Muster only observes, so it repairs nothing before a judge has looked. Nodes are given by their
/// index. A method throws `World.Violation` if a judge objects.
package struct StagedWorld {
    private static let group = World.hostGroup

    private var world: World

    package init(voters: Int) {
        world = World(seed: 1) { options in
            options.makeCalm()
            (options.nodes, options.founders, options.groups) = (voters, voters, 1)
            options.rates = Array(repeating: 1000, count: options.managers + voters)
            options.calmAfter = .seconds(3600)
            // The judges see a schedule with faults, but only the test applies any.
            (options.faults, options.only) = ([.nodeCrash], [])
        }
        world.planFirstEvents()
        // An operator without turns makes the world keep its notes about outages.
        world.operators = [StoppingOperator(name: Principal(unchecked: "idle"))]
        world.options.hasStreams = true
        var patch = PolicyPatch()
        patch.setModes(.observe)
        world.request(.configure(patch), in: .seconds(1))
    }

    package var tally: JudgeTally { world.coverage.judges }

    /// Lets managers, agents and the group work.
    package mutating func pass(seconds: Int) async throws {
        try await world.advance(until: world.now + .seconds(seconds))
    }

    // MARK: What happens around Muster

    /// Switches the machine off, with its server and its agent.
    package mutating func crash(_ node: Int) { world.powerOff(node) }

    /// Stops the node's server, and leaves its agent running.
    package mutating func stopServer(_ node: Int) { world.haltServers(node) }

    /// Starts that server again.
    package mutating func startServer(_ node: Int) { world.restartServers(node) }

    /// Switches the machine on again, with the same disk.
    package mutating func start(_ node: Int) { world.startNode(node) }

    /// Somebody removes the member with the engine's own tool.
    package mutating func removeByHand(_ node: Int) {
        world.changeByHand(identity(node).node, to: nil, in: Self.group)
    }

    /// Deletes the group, and creates it on three nodes.
    package mutating func recreateGroup() {
        world.options.statesIncarnations = true
        world.coverage.faults[WorldFault.Kind.groupRecreated.rawValue] = 1
        world.deleteGroup(2)
    }

    /// Creates a stream with complete copies, and perhaps one that needs an hour to catch up.
    package mutating func createStream(on complete: [Int], filling: Int? = nil) {
        let hosts = complete + [filling].compactMap(\.self)
        var stream = SimulatedStreams.Stream(name: "orders", wanted: hosts.count)
        for host in hosts {
            stream.copies[identity(host).node] = SimulatedStreams.Copy(
                store: identity(host).store, since: world.now,
                lag: host == filling ? .seconds(3600) : .zero)
        }
        world.streams = SimulatedStreams(all: [stream])
    }

    /// An operator asks Muster for the permit for one restart.
    package mutating func askForPermit(of node: Int) {
        world.operators[0].job = StoppingOperator.Job(
            name: RequestID(unchecked: "staged"), node: node,
            asked: world.now, restarts: 1)
        world.sendPermitRequest(0, lasting: .seconds(600))
    }

    /// That operator is about to stop the node.
    package mutating func relyOnPermit() throws {
        guard let job = world.operators[0].job else { preconditionFailure("ask for one first") }
        try world.demand([StopJudge(world: world).judgement(ofPermit: job)], about: .permits)
    }

    // MARK: Planted faults

    /// Muster has permitted a stop without a proof.
    package mutating func permitStop(of node: Int, secondsAgo: Int = 0) throws {
        let job = StoppingOperator.Job(
            name: RequestID(unchecked: "planted"), node: node,
            asked: world.now - .seconds(secondsAgo), restarts: 1)
        try world.demand(StopJudge(world: world).judgements(ofStop: job), about: .stops)
    }

    /// An agent proposes a removal without a proof.
    package mutating func proposeRemoval(of node: Int) throws {
        guard let model = world.groups[Self.group], let leader = model.leader else {
            preconditionFailure("let time pass until the group has a leader")
        }
        let member = identity(node)
        let require = Command.Require(
            leader: leader, term: Term(model.term), version: model.version, activeAfterMin: 0)
        let command = Command(
            action: .removeMember, group: Self.group, node: member.node, store: member.store,
            executor: member, require: require, notAfter: world.logNow, attempt: 1)
        let id = CommandID(sequence: SequenceNumber(1), index: 0, prefix: 0)
        let work = Work(cluster: World.cluster, id: id, command: command, address: nil)
        try world.judge(work, nil, in: model)
        try world.judgeCopies(before: command)
    }

    /// Muster reports a removal as finished without looking at the copies.
    package mutating func finishRemoval(of node: Int) throws {
        let judge = RefillJudge(world: world)
        try world.demand(judge.judgements(ofFinishedRemoval: identity(node).node), about: .refills)
    }

    /// `muster status` still says what it said at an earlier time.
    package mutating func repeatStatus(of earlier: StagedWorld) throws {
        let judge = DiagnosisJudge(world: world, diagnosed: earlier.world)
        try world.demand(judge.judgements, about: .diagnoses)
    }

    /// The node's disk belongs to a stray cluster, but nothing keeps Muster from believing it.
    package mutating func declareStray(_ node: Int) {
        world.histories.strays.insert(identity(node).store)
    }

    /// A node dies, and the time for its repair ends before Muster has done anything.
    package mutating func neglectRepair(of node: Int) throws {
        world.powerOff(node)
        world.options.bad.death = WorldFault(kind: .nodeCrash, victim: node, length: .zero)
        world.beginJudgingRepair()
        try world.demandRepair()
    }

    /// The faults end, but no manager decides anything from now on.
    package mutating func calmDownWithHangingManagers() {
        world.becomeCalm()
        for index in world.managers.indices {
            world.managers[index].pausedUntil = world.now + .seconds(3600)
        }
    }

    private func identity(_ node: Int) -> NodeIdentity { world.nodes[node].identity }
}
