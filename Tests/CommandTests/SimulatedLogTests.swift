import Foundation
import MusterCore
import MusterLog
import MusterLogChoice
import MusterModel
import MusterSimulation
import Testing

/// Back-tests on logs of the simulator, which contain the effects of many faults.
@Suite(.timeLimit(.minutes(30)))
struct SimulatedLogTests {
    /// Runs a simulated schedule, and writes its log to the scene's file with the simulated append
    /// times.
    private func write(_ seed: UInt64, _ scene: Scene) async throws {
        var world = World(seed: seed) { $0.policyChanges = [] }
        try await world.run()
        var times = ""
        let log = try await LogChoice.open(scene.url, for: .write)
        try await log.createTopics(TopicSettings.standard(partitions: world.partitions))
        for topic in Topic.allCases {
            for number in 0..<world.partitions {
                let place = TopicPartition(topic, number)
                for record in world.records(of: place) {
                    _ = try await log.append(
                        NewRecord(
                            place, key: record.key, headers: record.headers, value: record.value))
                    times +=
                        "UPDATE records SET time = \(record.appended.milliseconds) WHERE topic = "
                        + "'\(topic.name)' AND partition = \(number) AND offset = "
                        + "\(record.position.offset);\n"
                }
            }
        }
        await log.close()
        try scene.write("BEGIN;\n\(times)COMMIT;\n", to: "times.sql")
        try scene.sqlite(".read '\(scene.folder.appending(path: "times.sql").path())'")
    }

    @Test(arguments: [3, 8, 13, 21, 34, 55] as [UInt64])
    func `a back-test with the recorded policy finds no differences`(seed: UInt64) async throws {
        try await Scene.with(.file) { scene in
            try await write(seed, scene)
            let policy = try await scene.muster("policy", "-o", "yaml").out
            try scene.write(policy, to: "policy.yaml")
            let run = try scene.muster.start("backtest", "--policy", "policy.yaml", "-o", "json")
            let json = try await run.end().json()
            #expect(json["differences"] as? Int == 0, "\(json)")
        }
    }
}
