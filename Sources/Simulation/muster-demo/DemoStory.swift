import MusterDemoCommand
import MusterFleet
import MusterLog
import MusterManager
import MusterModel
import MusterVerdicts

/// The story of `muster demo ENGINE`. It starts and stops real servers and sends requests like an
/// operator. The results are read from the journal.
protocol DemoStory: Story {
    associatedtype Part: DemoPart

    /// The cluster in Muster.
    static var cluster: ClusterID { get }
    /// Writes to the engine during all parts.
    var writer: any DemoWriter { get }

    /// Plays one part, which already has the members that it needs.
    func play(_ part: Part) async throws -> DemoEnd
    /// Adds machines until there are so many members.
    func grow(to count: Int) async throws
    /// Waits until no change is in progress and every member is up.
    func settle() async throws
}

/// A client that writes all the time and remembers every acknowledged write.
protocol DemoWriter: Sendable {
    /// What was acknowledged.
    var writes: DemoWrites { get }

    /// Writes until the task is cancelled.
    func run() async

    /// Searches for acknowledged writes that were lost or changed.
    ///
    /// - Returns: the number of acknowledged writes, and the lost ones.
    /// - Throws: an error if no server answers.
    func check() async throws -> (count: Int, missing: [String])
}

/// The deadlines of the demonstrations: shorter than the defaults.
enum DemoPolicy {
    static let removalDelay = Duration.seconds(10)
    private static let lease = Duration.milliseconds(2500)
    /// Longer than all deadlines together.
    static let ages = removalDelay + lease + .seconds(8)

    /// The default policy with shorter times.
    static let patch: PolicyPatch = {
        var patch = PolicyPatch()
        patch.heartbeatInterval = .milliseconds(500)
        patch.lease = lease
        patch.removalDelay = removalDelay
        patch.votersMin = 3
        patch.observationInterval = .milliseconds(500)
        patch.observationAgeMax = lease
        patch.stabilization = .seconds(1)
        patch.trustDelay = .seconds(1)
        patch.backoffMin = .milliseconds(500)
        patch.changeLimit = .seconds(5)
        patch.transferLimit = .seconds(5)
        return patch
    }()
}

extension DemoStory {
    static func observer(
        in log: any EventLog, tell: @escaping @Sendable (StoryLine) -> Void
    ) -> StoryObserver {
        StoryObserver(
            "demo", of: cluster, in: log, partitions: UInt32(log.usualPartitionCount),
            tell: tell)
    }

    func run(_ parts: [Part]) async throws -> [PlayedPart] {
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            defer { tasks.cancelAll() }
            tasks.addTask { try await observer.run() }
            tasks.addTask { await writer.run() }
            var played: [PlayedPart] = []
            for (place, part) in parts.enumerated() {
                played.append(try await playAndCheck(part, "part \(place + 1) of \(parts.count)"))
            }
            return played
        }
    }

    private func playAndCheck(_ part: Part, _ place: String) async throws -> PlayedPart {
        if part.membersMin > 0 {
            try await grow(to: part.membersMin)
            try await settle()
        }
        say("\(place), \(part.rawValue): \(part.sentence)")
        let before = writer.writes.numbers.count
        observer.forget()
        let start = FleetService.now
        let end = try await play(part)
        let (duration, events) = (FleetService.now - start, events)
        // Late effects belong to this part.
        try await settle()
        let (count, missing) = try await writer.check()
        guard missing.isEmpty else {
            throw StoryFailure(
                "\(missing.count) of \(count) acknowledged writes are gone: "
                    + missing.prefix(3).joined(separator: ", "))
        }
        let played = PlayedPart(
            end: end, start: start, duration: duration, events: events, written: count - before)
        say(played.sentence)
        return played
    }

    // MARK: The journal

    /// The events since the start of the part.
    var events: [StoryObserver.Moment] { observer.events }

    // MARK: Waiting

    func until(_ what: String, _ isSo: () async throws -> Bool) async throws {
        try await until(what, within: .seconds(180), isSo)
    }

    func wait(_ what: String, _ isSo: (ClusterState) -> Bool) async throws {
        try await wait(what, within: .seconds(300), isSo)
    }

    // MARK: What was expected

    /// Checks that each node got the commands that change its membership, in an order that is safe, and no
    /// others. Commands may be repeated, those of different nodes may alternate, and leaderships may move.
    ///
    /// - Throws: `StoryFailure` if the issued commands differ.
    func expectCommands(_ wanted: [NodeID: [String]]) throws {
        let commands = events.commands
        var found: [NodeID: [String]] = [:]
        for words in commands.map({ $0.split(separator: " ", maxSplits: 1) })
        where words[0] != "transferLeadership" {
            found[NodeID(unchecked: String(words[1])), default: []].append(String(words[0]))
        }
        guard found == wanted else {
            let wanted = wanted.flatMap { node, names in names.map { "\($0) \(node.text)" } }
            throw StoryFailure(
                "commanded were [\(commands.joined(separator: ", "))], and not "
                    + "[\(wanted.joined(separator: ", "))]")
        }
    }

    /// The time between the failure of a node and its removal.
    ///
    /// - Throws: `StoryFailure` if it was shorter than the removal delay.
    func delay(of node: NodeID) throws -> String {
        let down = events.first { moment in
            if case .node(.down(node, _, _)) = moment.event { true } else { false }
        }
        let out = events.first { moment in
            guard case .command(.issued(let command, _)) = moment.event else { return false }
            return command.action == .removeMember && command.node == node
        }
        guard let down, let out, out.at - down.at >= DemoPolicy.removalDelay else {
            throw StoryFailure("\(node) was removed before its deadline")
        }
        return StoryLine.seconds(out.at - down.at)
    }
}
