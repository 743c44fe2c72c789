internal import MusterFindings
internal import MusterFleet
package import MusterModel
internal import MusterState
internal import MusterTesting
package import MusterViews
internal import MusterWire

/// A healthy cluster gets one fault that only a person can end. Does `muster status` name it, and nothing else?
///
/// The seed chooses the engine, the size and the faulty voter. Clusters with odd seeds place their replicas,
/// and the engine of every third seed lacks evidence.
package struct LastingFaultSchedule {
    /// What happens to the voter.
    package enum Fault: CaseIterable, Sendable {
        case deadMachineWithoutSpare, deadAgent, stoppedServer, partition
        case lostDiskWhileObserving, clonedDisk, strayCluster, foreignCluster
    }

    package private(set) var world: World
    private let fault: Fault
    private var victimIndex = 0
    /// What the copy of a cloned machine keeps sending.
    private var heartbeatOfClone: Heartbeat?

    package init(_ fault: Fault, seed: UInt64) {
        self.fault = fault
        world = World(seed: seed) { options in
            if seed % 2 == 1 {
                options.makePlaced(seed)
                (options.replicas, options.zonesChange) = (3, false)
            }
            if seed % 3 == 0 { options.makeWeak(seed) }
            options.makeCalm()
            (options.founders, options.votersMin, options.managers) = (3, 3, 1)
            options.calmAfter = .seconds(3600)
            options.agentsReportProblems = seed % 4 < 2
            if fault == .deadMachineWithoutSpare { options.nodes = 3 }
        }
    }

    package var victim: NodeID { world.nodes[victimIndex].identity.node }

    /// The findings of `muster status` that are no notices.
    package var problems: [FindingView] {
        ClusterProblems(of: world.state, world.heard, now: world.logNow, isAlone: true).findings
            .filter { $0.severity != .notice }
    }

    /// Checks the findings before and after the removal delay has passed.
    ///
    /// - Throws: `World.Violation`.
    package mutating func run() async throws {
        world.planFirstEvents()
        try await settle()
        let members = world.groups.values[0].members.keys
        let chosen = world.dice.one(of: members)
        victimIndex = world.machineIndex(of: chosen) ?? 0
        try await injectFault()
        for _ in 0..<2 {
            try await pass(seconds: 15)
            try world.demand(breach)
        }
    }

    /// Lets the fault last.
    package mutating func pass(seconds: Int) async throws {
        for _ in 0..<seconds {
            if let heartbeatOfClone {
                world.send(.heartbeat(heartbeatOfClone), from: "clone", in: .milliseconds(1))
            }
            try await world.advance(until: world.now + .seconds(1))
        }
    }

    private mutating func settle() async throws {
        try await pass(seconds: 8)
        while let text = ConvergenceJudge(world: world).unsettled ?? problems.first?.sentence {
            if world.sinceDawn > World.patience {
                throw world.violation(.everythingConverges, text)
            }
            try await pass(seconds: 2)
        }
    }

    private mutating func injectFault() async throws {
        switch fault {
        case .deadMachineWithoutSpare: world.powerOff(victimIndex)
        case .deadAgent: world.crashAgent(victimIndex)
        case .stoppedServer: world.haltServers(victimIndex)
        case .partition: world.nodes[victimIndex].sides = 2
        case .lostDiskWhileObserving:
            var patch = PolicyPatch()
            (patch.replacement, patch.removal, patch.placement) = (.observe, .observe, .observe)
            world.request(.configure(patch), in: .milliseconds(1))
            world.powerOff(victimIndex)
            world.replaceDisk(victimIndex)
            try await pass(seconds: 4)
            world.startNode(victimIndex)
        case .clonedDisk:
            let boot = world.identifier()
            heartbeatOfClone = Heartbeat(
                identity: world.nodes[victimIndex].identity, boot: boot, copies: [])
        case .strayCluster: world.beginStray(victimIndex)
        case .foreignCluster:
            world.powerOff(victimIndex)
            world.foundApart(victimIndex)
            world.startNode(victimIndex)
        }
    }

    /// The codes that describe the fault. Without the agents' reports, Muster may see only an unhealthy voter.
    private var trueCodes: [FindingCode] {
        let isReported = world.options.agentsReportProblems
        return switch fault {
        case .deadMachineWithoutSpare: [.memberDown]
        case .deadAgent:
            world.options.missing[.contactAge] ? [.agentSilent, .memberDown] : [.agentSilent]
        case .stoppedServer: isReported ? [.serverDown] : [.voterUnhealthy]
        case .partition: [.networkPartition]
        case .lostDiskWhileObserving: [.diskLost]
        case .clonedDisk: [.duplicateNode]
        case .strayCluster: [.separateGroup]
        case .foreignCluster: [.foreignData]
        }
    }

    private var breach: Breach? {
        let found = problems
        if found.count == 1, found[0].nodes == [victim], trueCodes.contains(found[0].cause.code) {
            return nil
        }
        let said = found.map { "\($0.cause.code) \($0.nodes): \($0.headline)" }.joined(
            separator: " | ")
        return Breach(.oneFaultIsOneFinding, "after \(fault) of \(victim), status says: \(said)")
    }
}
