internal import MusterAgent
internal import MusterCore
internal import MusterFleet
internal import MusterModel
internal import MusterState
internal import MusterTesting
internal import MusterViews
internal import MusterWire

/// The disks with which a node can start instead of its present one: those that it had before, and
/// snapshots of them.
///
/// Whichever it starts with, and in any order, the node has to become a working member again. A person
/// helps only with requests that `muster status` prints.
struct NodeDisks {
    /// The content of a disk at one moment.
    struct Image {
        var identity: NodeIdentity
        var servers: SortedMap<GroupID, SimulatedNode.Server>
        var journal: [UInt8]
    }

    var images: [Image] = []
    /// The last state of each disk that is gone. Only earlier snapshots of it can return.
    var lost: [Image] = []
    /// The groups in which the journal has seen the node vote. It has to return to these.
    var votedIn: Set<GroupID> = []
    /// The disk with which the servers fail at each start; nil if they work.
    var broken: StoreID?
    /// The disk that a fault has last put back. Its servers are stopped if they were so at the time of its copy.
    var setBack: StoreID?
}

extension ScheduleOptions {
    /// Adds nodes that start with other disks. Nobody else changes the members, so that each node is
    /// wanted as a member in the end.
    mutating func addReturningDisks(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0xD15C_5BAC_0000_0086)
        hasReturningDisks = true
        failsOnShortLog = replicas == 0 && dice.happens(perMille: 500)
        founders = max(founders, 3)
        operatorInterval = nil
        faults.removeAll { $0 == .drift || $0 == .hostileBytes }
        faultInterval = .milliseconds(dice.one(of: [4000, 10_000, 25_000]))
        planned.removeAll { $0.kind != .nodeCrash && $0.kind != .logShortened }
        let victim = dice.pick(60)
        var moment = dice.time(2000, 6000)
        for _ in 0..<2 + dice.pick(5) {
            let kind = dice.one(of: [WorldFault.Kind.diskCopied, .diskSwapped, .diskSwapped])
            let length = dice.time(300, dice.happens(perMille: 300) ? 25_000 : 4000)
            let node = dice.happens(perMille: 800) ? victim : dice.pick(60)
            planned.append(WorldFault(kind: kind, victim: node, after: moment, length: length))
            moment += length + dice.time(500, dice.happens(perMille: 600) ? 20_000 : 4000)
        }
        calmAfter = max(calmAfter, moment)
    }
}

extension World {
    /// Takes a snapshot of a node's disk.
    mutating func copyDisk(_ index: Int) {
        nodes[index].disks.images.append(image(of: index))
    }

    func image(of index: Int) -> NodeDisks.Image {
        let node = nodes[index]
        var servers = node.servers
        // A machine that boots from the image starts the servers that somebody had only stopped.
        for group in node.stopped { servers.update(group) { $0.isRunning = true } }
        return NodeDisks.Image(
            identity: node.identity, servers: servers,
            journal: Array(node.journal.prefix(node.durable)))
    }

    mutating func noteVoters(_ event: Event) {
        guard case .group(.configurationObserved(let group, _, let members, _)) = event else {
            return
        }
        for member in members where member.role == .voter {
            if let index = machineIndex(of: member.node) {
                nodes[index].disks.votedIn.insert(group)
            }
        }
    }

    /// Stops a node, and gives it an earlier disk, a snapshot or an empty disk. This is skipped if the
    /// groups have no majority without the node.
    mutating func swapDisk(_ index: Int) {
        guard mayLoseData(index) else { return }
        if nodes[index].process != nil, dice.happens(perMille: 500) {
            send(.fact(.nodeStopping(nodes[index].identity)), from: "stop", in: .milliseconds(1))
        }
        powerOff(index)
        crashAgent(index)
        let earlier = nodes[index].disks.images
        copyDisk(index)
        guard !earlier.isEmpty, dice.happens(perMille: 750) else {
            tell("\(nodes[index].identity.node) gets an empty disk")
            return replaceDisk(index)
        }
        mount(dice.one(of: earlier), on: index)
    }

    private mutating func mount(_ image: NodeDisks.Image, on index: Int) {
        let identity = image.identity
        // A disk gets its id at the first start of an agent, so an empty one from before that has none.
        if identity.start.value == 0, image.servers.values.allSatisfy({ $0.log == nil }) {
            tell("\(identity.node) gets its disk as it was before its first start")
            return replaceDisk(index)
        }
        tell(
            "\(identity.node) gets the disk \(identity.store) as it was at start \(identity.start)")
        nodes[index].identity = identity
        nodes[index].servers = image.servers
        nodes[index].disks.setBack = identity.store
        (nodes[index].journal, nodes[index].durable) = (image.journal, image.journal.count)
        nodes[index].begun = [:]
        for later in nodes[index].disks.images + nodes[index].disks.lost
        where later.identity.store == identity.store {
            for (group, server) in later.servers {
                let left = image.servers[group]?.log ?? 0
                noteShorter(index, group, from: server.log ?? 0, to: left, isByFault: true)
            }
        }
        guard options.failsOnShortLog, hasLostEntries(identity.store),
            image.servers.values.contains(where: { $0.log != nil })
        else { return }
        nodes[index].disks.broken = identity.store
        nodes[index].servers.updateAll { $0.isRunning = false }
    }

    /// Whether the servers of the node fail because of its disk, as etcd does on a log that was set back.
    func hasBrokenServers(_ index: Int) -> Bool {
        nodes[index].disks.broken == nodes[index].identity.store
            && nodes[index].servers.values.contains { !$0.isRunning }
    }

    /// The agent of such servers says that they are down, and does not know where their logs end.
    func addBrokenServers(of index: Int, to seen: inout NodeObservation) {
        guard hasBrokenServers(index) else { return }
        seen.problems.append(NodeProblem(untyped: .serverDown, "the server has ended"))
        for place in seen.list.indices { seen.list[place].last = nil }
    }

    /// Whether a server runs in the place of a voter whose disk it does not have. Its vote may elect a
    /// leader that lacks entries, which the fault causes and not Muster.
    func hasVoterOnOtherDisk(_ group: GroupID) -> Bool {
        guard options.hasReturningDisks, let model = groups[group] else { return false }
        return running(group).contains { node, disk in
            [model.latest[node], model.members[node]].contains {
                $0?.role == .voter && $0?.store != disk.store
            }
        }
    }

}
