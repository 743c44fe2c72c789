import MusterModel
import MusterTesting
import MusterViews
import Testing

/// A dry run for several nodes is compared with the same requests in a scripted Raft cluster.
@Suite struct DryRunSeriesTests {
    private static let five = "cluster n1 n2 n3 n4 n5 groups g1 g2; policy join=listed; wait 20s"
    private static let placed = IncidentScene.placed + "; up n4; wait 5m"

    /// n1 leads. Each series ends with a refusal that its last node alone would not get.
    @Test(arguments: [
        (five, "remove", "n5 n4 n3"), (five, "remove", "n1 n2 n3"),
        ("engine demote learners2; " + five, "demote", "n1 n2 n3"),
        (five, "hold", "n5 n4 n3"), (five + "; silence n2; wait 40s", "remove", "n5 n4 n3"),
        (placed, "remove", "n4 n3"), (placed, "drain", "n1 n2"),
    ])
    func `it refuses the same node for the same reason`(script: String, verb: String, nodes: String)
        throws
    {
        var scene = IncidentScene()
        try scene.play(["\(script)"])
        var series = DryRunSeries(
            scene.world.state, scene.world.evidence, at: scene.world.now, awaitsEach: true)
        var refusals: [Refusal?] = []
        for name in nodes.split(separator: " ") {
            let request = Request.ofOperator(
                "for-\(name)", action(verb, NodeID(unchecked: String(name))), overrides: [])
            let foreseen = series.outcome(of: request, namesCluster: false).refusal
            scene.runner.world.take(.request(request))
            try scene.play(["wait 1m"])
            let real = try #require(scene.world.state.requests.first { $0.id == request.id })
                .outcome
            #expect(real == foreseen.map { .rejected($0) } ?? .completed, "\(name)")
            refusals.append(foreseen)
        }
        #expect(refusals.map { $0 != nil } == refusals.dropLast().map { _ in false } + [true])
    }

    private func action(_ verb: String, _ node: NodeID) -> Request.Action {
        switch verb {
        case "remove": .remove(node: node)
        case "demote": .demote(node: node)
        case "drain": .drain(node: node)
        default: .hold(node: node, lasting: .seconds(3600))
        }
    }
}
