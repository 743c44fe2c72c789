import MusterModel
import MusterViews
import Testing

/// A cluster that places replicas, with the questions that tests ask about it.
struct PlacedScene {
    private var runner = ScriptRunner()
    var world: ScriptWorld { runner.world }

    /// Groups g10, g11 and so on, spread evenly over the nodes n1, n2 and so on. A silent node loses its
    /// replicas after 90 seconds, and a learner may be without progress for 2 minutes.
    init(nodes: Int, groups: Int, policy: String = "", before: String = "") throws {
        let names = (1...nodes).map { "n\($0)" }
        let founded = (0..<groups).map { group in
            "found g\(10 + group) "
                + (0..<3).map { names[(group + $0) % nodes] }.joined(separator: " ")
        }
        try run(
            (["engine startsAfterAdd", before, "cluster " + names.joined(separator: " ")] + founded)
                .joined(separator: "\n"),
            "wait 22s", "policy join=open replicas=3 removalDelay=1m catchUpTimeout=2m \(policy)",
            "write 10", "wait 2s")
    }

    /// - Returns: the events.
    @discardableResult
    mutating func run(_ lines: String...) throws -> [Substring] {
        let output = try runner.run(lines.joined(separator: "\n") + "\n----").split(separator: "\n")
        #expect(world.problems == [] && !output.contains { $0.hasPrefix("BROKEN") })
        return output.filter { $0.hasPrefix("+") }
    }

    mutating func publish(_ fact: Fact) { runner.world.take(.fact(fact)) }

    /// Lets time pass until the node has no replica.
    ///
    /// - Returns: false if it has some at the limit.
    mutating func empties(_ node: String, within seconds: Int) throws -> Bool {
        for _ in 0..<seconds / 10 where count(on: node) > 0 { try run("wait 10s") }
        return count(on: node) == 0
    }

    func count(on node: String) -> Int { world.replicas(on: NodeID(unchecked: node)).count }

    /// The times of the commands of a kind for some nodes, or for all.
    func commands(_ name: String, for nodes: String...) -> [Timestamp] {
        world.issued.filter {
            $0.command.action.name == name
                && (nodes.isEmpty || nodes.contains($0.command.node.text))
        }.map(\.at)
    }

    var survey: PlacementSurvey { PlacementSurvey(world.state, world.evidence, at: world.now) }

    /// The lines of `muster status` with that weight.
    func status(_ weight: Problem.Weight) -> String {
        ClusterProblems(of: world.state, world.evidence, now: world.now, isAlone: true).problems
            .filter { $0.weight == weight }.map(\.sentence).joined(separator: "\n")
    }
}
