import MusterModel
import Testing

/// Lets each command of a change fail for good, for example because its hook is missing. After the
/// cause was corrected, both a request and the automatic retry complete the change.
@Suite struct RetryTests {
    /// A change with the script before it.
    struct Story: Sendable, CustomTestStringConvertible {
        let prelude: String
        let begin: String
        let node: String
        var testDescription: String { begin }
    }

    private static let three = "cluster n1 n2 n3 groups g1\npolicy join=listed\nwait 45s"
    private static let four = "cluster n1 n2 n3 n4 groups g1\npolicy join=listed\nwait 45s"

    static let stories = [
        Story(prelude: "engine external\n\(three)\nup n4", begin: "request add n4", node: "n4"),
        Story(
            prelude: "engine startsAfterAdd\n\(three)\nup n4", begin: "request add n4", node: "n4"),
        // The node still has its data, which the join has to clear.
        Story(
            prelude: "\(four)\nrequest remove n4\nwait 20s", begin: "request add n4", node: "n4"),
        Story(
            prelude: "\(three)\nup n4 applied=5", begin: "request add n4 wipe", node: "n4"),
        Story(prelude: "\(four)\nlead n4\nwait 6s", begin: "request remove n4", node: "n4"),
        Story(
            prelude: "\(three)\nup n4\nrequest add n4 role=replica\nwait 60s",
            begin: "request promote n4", node: "n4"),
        Story(prelude: "\(three)\nsilence n3\nwait 45s", begin: "regress n3 900", node: "n3"),
        Story(prelude: "\(three)\nsilence n3\nwait 45s", begin: "wipe n3", node: "n3"),
    ]

    @Test(arguments: stories, [true, false])
    func `a change continues after any of its commands has failed for good`(
        story: Story, isByRequest: Bool
    ) throws {
        let undisturbed = try run(story, failing: nil, isByRequest)
        let names = Set(undisturbed.issued.map(\.command.action.name)).subtracting(["observeGroup"])
        #expect(!names.isEmpty)
        for name in names.sorted() {
            let world = try run(story, failing: name, isByRequest)
            #expect(world.problems == [], "\(name)")
            #expect(outcome(world) == outcome(undisturbed), "\(name)")
        }
    }

    private func run(_ story: Story, failing name: String?, _ isByRequest: Bool) throws
        -> ScriptWorld
    {
        var runner = ScriptRunner()
        _ = try runner.run(story.prelude)
        runner.world.issued = []
        if let name { _ = try runner.run("fail \(name) unsupported always") }
        _ = try runner.run(story.begin)
        runner.world.wait(.seconds(120))
        if let name {
            runner.world.failures[name] = nil
            runner.world.failing.remove(name)
        }
        if isByRequest, runner.world.state.changes[NodeID(unchecked: story.node)] != nil {
            _ = try runner.run("request retry \(story.node)")
            runner.world.wait(.seconds(180))
        } else {
            runner.world.wait(.seconds(900))
        }
        return runner.world
    }

    /// The members of each group, and the changes that are not over.
    private func outcome(_ world: ScriptWorld) -> [String] {
        world.state.groups.map { group, known in
            let members = known.configuration?.members ?? []
            return "\(group): " + members.map { "\($0.node) \($0.role)" }.joined(separator: " ")
        } + world.state.changes.map { "\($0.value.kind) of \($0.key) in \($0.value.phase)" }
    }
}
