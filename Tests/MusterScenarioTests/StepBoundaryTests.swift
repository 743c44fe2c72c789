import Foundation
import MusterModel
import Testing

/// Interrupts a change after each of its decisions with a pause, a hold or an expired request.
///
/// During a hold, no command is issued for the node. During a pause, automation issues no command.
/// In the end, the result is the same as without the interruption.
@Suite struct StepBoundaryTests {
    /// A change that is interrupted.
    private struct Story {
        /// The script before the change.
        let prelude: String
        /// The script line that starts the change.
        let begin: String
        let node: String
        /// Whether somebody requested the change. A pause does not affect such a change.
        var isRequested: Bool { begin.hasPrefix("request") || begin.hasPrefix("leave") }
    }

    private static let three = "cluster n1 n2 n3 groups g1 g2\npolicy join=listed\nwait 45s"
    private static let four = "cluster n1 n2 n3 n4 groups g1 g2\npolicy join=listed\nwait 45s"
    private static let replica = three + "\nup n4\nrequest add n4 role=replica\nwait 60s"

    private static let stories = [
        Story(
            prelude: "cluster n1 n2 n3 groups g1 g2\npolicy join=open\nwait 5s", begin: "up n4",
            node: "n4"),
        Story(
            prelude: "engine external\ncluster n1 n2 n3 groups g1\npolicy join=open\nwait 5s",
            begin: "up n4", node: "n4"),
        Story(
            prelude: "cluster n1 n2 n3 n4 n5 groups g1 g2\npolicy join=listed removalDelay=30s\n"
                + "wait 5s", begin: "silence n5", node: "n5"),
        // A replica replaces a dead voter. Each of these two nodes is held in one of the stories.
        Story(
            prelude: "cluster n1 n2 n3 groups g1\npolicy join=open removalDelay=30s\nwait 5s\n"
                + "up n4 role=replica\nwait 40s", begin: "silence n3", node: "n3"),
        Story(
            prelude: "cluster n1 n2 n3 groups g1\npolicy join=open removalDelay=30s\nwait 5s\n"
                + "up n4 role=replica\nwait 40s", begin: "silence n3", node: "n4"),
        // A voter returns with an empty disk or with a shorter log, and is replaced in place.
        Story(prelude: three + "\nsilence n3\nwait 30s", begin: "wipe n3", node: "n3"),
        Story(prelude: three + "\nsilence n3\nwait 45s", begin: "regress n3 900", node: "n3"),
        // Requested changes.
        Story(prelude: three + "\nup n4", begin: "request add n4 id=asked", node: "n4"),
        Story(
            prelude: four + "\nlead n4 g1\nwait 3s", begin: "request remove n4 id=asked",
            node: "n4"),
        Story(prelude: four, begin: "leave n4", node: "n4"),
        Story(prelude: replica, begin: "request promote n4 id=asked", node: "n4"),
        Story(
            prelude: "engine demote\n" + four + "\nlead n4 g1\nwait 3s",
            begin: "request demote n4 id=asked", node: "n4"),
        Story(prelude: three, begin: "request transfer g1 n2 id=asked", node: "n2"),
        Story(prelude: replica, begin: "request replace n3 n4 id=asked", node: "n3"),
        Story(prelude: replica, begin: "request replace n3 n4 id=asked", node: "n4"),
    ]

    private static let lengths: [Duration] = [.seconds(1), .seconds(7), .seconds(45)]

    /// `MUSTER_LONG` interrupts after every decision. Otherwise one decision in eight is used.
    private static let step: UInt64 =
        ProcessInfo.processInfo.environment["MUSTER_LONG"] == "1" ? 1 : 8

    private func run(
        _ story: Int, after count: UInt64?, _ action: Request.Action?, ago age: Duration = .zero
    ) throws -> ScriptWorld {
        var runner = ScriptRunner()
        _ = try runner.run(Self.stories[story].prelude)
        runner.world.output = []
        let start = runner.world.chain
        if let count, let action { runner.world.interruption = (start + count, action, age) }
        _ = try runner.run(Self.stories[story].begin)
        runner.world.wait(.seconds(300))
        return runner.world
    }

    /// The members of each group, and the requests that are not completed.
    private func outcome(_ world: ScriptWorld) -> [String] {
        let waiting = world.state.requests.filter { $0.outcome == .accepted }
        return world.state.groups.map { group, known in
            let members = known.configuration?.members ?? []
            return "\(group): " + members.map { "\($0.node) \($0.role)" }.joined(separator: " ")
        } + waiting.map { "\($0.id) waits" }
    }

    /// Interrupts a change after several of its decisions, once in each run.
    ///
    /// - Parameter errors: returns the errors of an interrupted world.
    private func disturb(
        _ story: Int, _ action: Request.Action, ago age: Duration = .zero,
        errors: (ScriptWorld) -> [String]
    ) throws {
        let undisturbed = try run(story, after: nil, nil)
        #expect(undisturbed.output.count > 5, "the change has too few decisions")
        // The first interruption differs between the stories.
        let first = UInt64(story) % Self.step + 1
        var count = first
        while true {
            let world = try run(story, after: count, action, ago: age)
            if world.interruption != nil { break }
            let what = "\(action) after \(count) decisions"
            #expect(world.problems == [], "\(what)")
            #expect(world.output.filter { $0.hasPrefix("BROKEN") } == [], "\(what)")
            #expect(outcome(world) == outcome(undisturbed), "\(what)")
            #expect(errors(world) == [], "\(what)")
            count += Self.step
        }
        #expect(count > first, "the change has too few decisions")
    }

    @Test(arguments: stories.indices, lengths)
    func `a pause or a hold after any decision delays a change but does not alter its result`(
        story: Int, length: Duration
    ) throws {
        let node = NodeID(unchecked: Self.stories[story].node)
        let isRequested = Self.stories[story].isRequested
        try disturb(story, .pause(lasting: length)) { world in
            isRequested ? [] : commands(of: world, length).map { "\($0.action)" }
        }
        try disturb(story, .hold(node: node, lasting: length)) { world in
            // A hold is refused if a group needs the node.
            if world.output.contains(where: { $0.contains("requestRejected interruption") }) {
                return []
            }
            let given = commands(of: world, length).filter { $0.node == node }
            return given.map { "\($0.action)" }
        }
    }

    @Test(arguments: stories.indices)
    func `an expired request is refused after any decision and has no other effect`(
        story: Int
    ) throws {
        let undisturbed = try run(story, after: nil, nil).output
        let node = NodeID(unchecked: Self.stories[story].node)
        for action in [Request.Action.cancel(node: node), .remove(node: node)] {
            try disturb(story, action, ago: .seconds(61)) { world in
                let answers = world.output.filter { $0.contains(" interruption") }
                let isRefused =
                    answers.count == 1
                    && answers[0].hasSuffix("requestRejected interruption (expired)")
                let others = world.output.filter { !$0.contains(" interruption") }
                return (isRefused ? [] : ["the answers are \(answers)"])
                    + (others == undisturbed ? [] : ["the other events differ"])
            }
        }
    }

    /// Requests a change, cancels it and requests it again.
    @Test(arguments: stories.indices.filter { stories[$0].begin.contains("id=asked") })
    func `a change that is cancelled after any decision can be requested again`(
        story: Int
    ) throws {
        let undisturbed = outcome(try run(story, after: nil, nil))
        let (begin, node) = (Self.stories[story].begin, Self.stories[story].node)
        var count = UInt64(story) % Self.step + 1
        while true {
            var runner = ScriptRunner()
            _ = try runner.run(Self.stories[story].prelude)
            runner.world.interruption = (
                runner.world.chain + count, .cancel(node: NodeID(unchecked: node)), .zero
            )
            _ = try runner.run(begin)
            runner.world.wait(.seconds(300))
            if runner.world.interruption != nil { break }
            _ = try runner.run(begin.replacing("id=asked", with: "id=again"))
            runner.world.wait(.seconds(300))
            if begin.contains("replace") {
                // If the newcomer is already a voter in a group, the remaining changes are
                // requested one by one.
                for rest in ["promote n4 id=rest", "remove n3 id=last"] {
                    _ = try runner.run("request " + rest)
                    runner.world.wait(.seconds(300))
                }
            }
            #expect(runner.world.problems == [], "after \(count) decisions")
            #expect(outcome(runner.world) == undisturbed, "after \(count) decisions")
            count += Self.step
        }
    }

    /// The commands that were issued during the pause or the hold, except observations and stops of
    /// servers.
    private func commands(of world: ScriptWorld, _ length: Duration) -> [Command] {
        guard let began = world.interrupted else { return [] }
        return world.issued.filter {
            $0.at > began && $0.at < began + length && $0.command.action != .observeGroup
                && $0.command.action != .stopMember
        }.map(\.command)
    }
}
