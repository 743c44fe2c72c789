import MusterModel
import MusterSimulation
import Testing

struct TrueCausesTests {
    @Test(arguments: LastingFaultSchedule.Fault.allCases, [1, 3, 4, 6, 19] as [UInt64])
    func `one lasting fault is one finding that names its node`(
        fault: LastingFaultSchedule.Fault, seed: UInt64
    ) async throws {
        var schedule = LastingFaultSchedule(fault, seed: seed)
        try await schedule.run()
    }

    @Test func `the judge of endings rejects causes that a healthy cluster does not have`()
        async throws
    {
        var world = World(seed: 1) {
            $0.makeCalm()
            ($0.nodes, $0.founders, $0.replicas) = (3, 3, 3)
        }
        try await world.run()
        let accepted = EndingCause.allCases.filter {
            EndingJudge(world: world).isTrue(
                $0, of: NodeID(unchecked: "n2"), in: GroupID(unchecked: "g1"))
        }
        #expect(accepted == [.replicaStillNeeded])
    }
}
