import MusterModel
import MusterState
import MusterViews
import Testing

/// Rules 1.7 and 4.12: the server of a removed disk runs again, and has the only copy of a stream.
/// Muster leaves it running, so `muster status` has to show the request that gives the stream up.
@Suite struct LastCopyOnRemovedDiskTests {
    private var runner = ScriptRunner()
    private let node = NodeID(unchecked: "n4")

    private static let newDisk = "silence n4\nwait 15s\ndisk n4\nwait 3m\n"
    private static let oldDisk = "silence n4\nwait 40s\nundisk n4"

    /// A node that an operator has removed must not return by the advice.
    @Test(arguments: [
        ("request remove n4\nwait 30s\nserver n4 on", "remove n4"),
        (newDisk + oldDisk, "replace n4 --with n4"),
    ])
    mutating func `status names the request that ends the wait`(removal: String, request: String)
        throws
    {
        _ = try runner.run(
            "engine votesOnStart\ncluster n1 n2 n3 n4 groups g1\npolicy join=listed\nwait 10s")
        _ = try runner.run(removal)
        try reportOnlyCopy()
        _ = try runner.run("hand add n4 g1\nwait 3m")
        let world = runner.world
        let problems = ClusterProblems(
            of: world.state, world.evidence, now: world.now, isAlone: true)
        let status = problems.problems.map(\.sentence).joined(separator: "\n")
        #expect(status.contains("muster \(request) --risk-group=jobs"), "\(status)")
    }

    private mutating func reportOnlyCopy() throws {
        let identity = try #require(runner.world.state.nodes[node]?.identity)
        var (report, inventory) = (GroupsReport(observer: identity, groups: []), Inventory())
        var stream = ProtectedGroups("jobs", copies: [node], behind: [])
        (stream.kind, stream.storage, stream.wanted) = ("stream", .disk, 1)
        inventory.protected = [stream]
        report.inventory = inventory
        runner.world.take(.fact(.groupObserved(report)))
    }
}
