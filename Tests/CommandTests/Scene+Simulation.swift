import Foundation
import MusterLog
import MusterLogChoice
import MusterModel
import MusterSimulation

extension Scene {
    /// Runs a simulated schedule, and writes its log to the scene's file with the simulated append
    /// times.
    @discardableResult
    func simulate(_ seed: UInt64) async throws -> TrueMembers {
        var world = World(seed: seed) { $0.policyChanges = [] }
        var truth = TrueMembers()
        world.witness = { truth.note($1, after: $0) }
        try await world.run()
        var times = ""
        let log = try await LogChoice.open(url, for: .write)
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
        try write("BEGIN;\n\(times)COMMIT;\n", to: "times.sql")
        for file in ["muster.db", "muster.db-heartbeats"] {
            try sqlite(".read '\(folder.appending(path: "times.sql").path())'", file: file)
        }
        return truth
    }
}
