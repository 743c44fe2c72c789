internal import MusterModel
internal import MusterTesting

/// Protected groups as NATS has them. The engine places their copies on the members of one Raft group,
/// and forgets a copy as soon as its disk has left that group. It knows nothing of Muster's rules.
struct SimulatedStreams {
    private(set) var all: [Stream] = []

    /// A stream with its copies.
    struct Stream {
        let name: String
        var wanted: Int
        var copies = SortedMap<NodeID, Copy>()

        /// The nodes whose disks have all its data, whether they run or not.
        var nodesWithCurrentCopy: [NodeID] { copies.filter { $0.value.lag == .zero }.map(\.key) }

        /// Whether the request behind the command accepts its loss.
        func isRisked(by command: Command) -> Bool {
            command.risks.covers(Harm(.loss, kind: "stream", names: [name]))
        }
    }

    /// The copy on one disk.
    struct Copy {
        let store: StoreID
        let since: Timestamp
        /// How much longer it has to be filled.
        var lag: Duration
    }

    /// Creates streams with one, two and three complete copies on the founders.
    mutating func create(on founders: SortedMap<NodeID, StoreID>, _ dice: inout SeededGenerator) {
        for wanted in 1...3 where wanted == 3 || dice.happens(perMille: 600) {
            var stream = Stream(name: "s\(wanted)", wanted: wanted)
            let first = dice.pick(founders.count)
            for turn in 0..<min(wanted, founders.count) {
                let place = (first + turn) % founders.count
                stream.copies[founders.keys[place]] = Copy(
                    store: founders.values[place], since: .zero, lag: .zero)
            }
            all.append(stream)
        }
    }

    /// Creates a stream with one copy on that disk.
    mutating func createSingle(on node: NodeID, _ store: StoreID, at now: Timestamp) {
        var stream = Stream(name: "new\(all.count)", wanted: 1)
        stream.copies[node] = Copy(store: store, since: now, lag: .zero)
        all.append(stream)
    }

    /// The streams of which the command takes a current copy away.
    func losingCopy(by command: Command) -> [Stream] {
        guard command.action == .removeMember else { return [] }
        return all.filter {
            $0.nodesWithCurrentCopy.contains(command.node)
                && $0.copies[command.node]?.store == command.store
        }
    }

    /// What the engine's own check says before that disk leaves. It knows only where the copies are placed.
    func check(removalOf node: NodeID, _ store: StoreID) -> EngineCheck {
        let lost = all.filter { $0.copies.keys == [node] && $0.copies[node]?.store == store }
        return .answered(lost.map { Harm(.loss, kind: "stream", names: [$0.name]) })
    }

    /// Somebody moves the copies of a node to other servers with the engine's own tools, and waits until they are there.
    ///
    /// - Returns: false if no copy has moved.
    mutating func moveAway(from node: NodeID, to others: SortedMap<NodeID, StoreID>) -> Bool {
        var hasMoved = false
        for index in all.indices where all[index].copies[node] != nil && !others.isEmpty {
            let stream = all[index]
            if let (target, store) = others.first(where: {
                !stream.nodesWithCurrentCopy.contains($0.key)
            }) {
                all[index].copies[target] = Copy(store: store, since: .zero, lag: .zero)
            }
            all[index].copies[node] = nil
            all[index].wanted = min(stream.wanted, others.count)
            hasMoved = true
        }
        return hasMoved
    }

    /// Somebody asks for another number of copies.
    mutating func want(_ count: Int, ofStream index: Int) { all[index].wanted = count }

    /// Drops the copies of disks that have left, places missing ones, and fills them.
    ///
    /// - Parameters:
    ///   - members: the disk of each member of the Raft group.
    ///   - running: the members whose servers run on that disk.
    mutating func step(
        members: SortedMap<NodeID, StoreID>, running: [NodeID], at now: Timestamp,
        after elapsed: Duration, _ dice: inout SeededGenerator
    ) {
        for index in all.indices {
            var stream = all[index]
            for (node, copy) in stream.copies where members[node] != copy.store {
                stream.copies[node] = nil
            }
            let free = running.filter { stream.copies[$0] == nil }
            if stream.copies.count < stream.wanted, !free.isEmpty,
                case let node = dice.one(of: free), let store = members[node]
            {
                stream.copies[node] = Copy(store: store, since: now, lag: dice.time(2000, 18_000))
            }
            // Without any complete copy, the engine goes on with what it has.
            let isBegunAnew = stream.nodesWithCurrentCopy.isEmpty
            let hasSource = stream.nodesWithCurrentCopy.contains(where: running.contains)
            for (node, copy) in stream.copies
            where isBegunAnew || hasSource && running.contains(node) {
                stream.copies[node]?.lag = isBegunAnew ? .zero : max(.zero, copy.lag - elapsed)
            }
            all[index] = stream
        }
    }

    /// What the agent of a running member reports.
    func report(of node: NodeID, running: [NodeID]) -> [ProtectedGroups] {
        all.filter { $0.copies[node] != nil }.map { stream in
            let working = stream.nodesWithCurrentCopy.filter(running.contains)
            var groups = ProtectedGroups(
                stream.name, copies: working,
                behind: stream.copies.keys.filter { !working.contains($0) },
                needed: UInt32(max(stream.wanted, stream.copies.count) / 2 + 1))
            (groups.kind, groups.storage) = ("stream", .disk)
            (groups.wanted, groups.isProved) = (UInt32(stream.wanted), true)
            return groups
        }
    }
}

extension ScheduleOptions {
    /// Adds streams, and people who replace nodes all the time. Every second schedule has no faults, so
    /// that the reports about the streams are always recent.
    mutating func addStreams(_ seed: UInt64) {
        var dice = SeededGenerator(seed: seed ^ 0xC091_E500_0000_0086)
        makeCalm()
        hasStreams = true
        (nodes, founders, groups) = (dice.one(of: [4, 5, 6]), 3, 1)
        while rates.count < managers + nodes { rates.append(1000) }
        calmAfter = .seconds(dice.one(of: [40, 60]))
        if dice.happens(perMille: 500) { return }
        faults = [.nodeCrash, .diskLost, .diskLost, .agentCrash, .managerCrash, .partition]
        faultInterval = .milliseconds(dice.one(of: [4000, 10_000]))
        hasNewStreams = dice.happens(perMille: 500)
    }
}
