import Foundation
import MusterLog
import MusterModel
import MusterTools

/// How long a person waits for a query with TLS and SCRAM, beside kcat with the same librdkafka.
struct LoginBenchmark {
    let brokers: String
    /// See `BenchmarkSettings.login`.
    let folder: String
    let program: String
    let rounds: Int

    private static let name = "Kafka: `nodes` with TLS and SCRAM, beside `kcat -e`"

    var benchmark: Benchmark { Benchmark([Self.name], alias: "login", measure: measure) }

    private func measure() async throws -> [Figure] {
        let field = try await KafkaField(brokers: brokers, "login", partitions: 4)
        await field.log.close()
        let manager = try ManagerProcess(program, log: field.url)
        defer { manager.stop() }
        try await manager.until("works on partition 0")
        let joins = (1...10).map { ["publish", "node-up", "--node", "n\($0)"] }
        for words in [["configure", "--membership", "events", "--sync", "none"]] + joins {
            _ = try await Tool.finished(
                [program] + words + ["--cluster", "orders", "--log", field.url])
        }
        let file = folder + "/client.properties"
        guard
            let address = try String(contentsOfFile: file, encoding: .utf8).firstMatch(
                of: /bootstrap.servers=(.*)/)?.1
        else { throw BenchmarkFailure("\(file) names no broker") }
        var (own, plain): ([Double], [Double]) = ([], [])
        for _ in 0..<3 * rounds {
            own.append(
                try await milliseconds(
                    program, "nodes", "--kafka-properties", file, "--log",
                    "kafka://\(address)/\(field.prefix)"))
            plain.append(
                try await milliseconds("kcat", "-F", file, "-C", "-e", "-t", field.name(.members)))
        }
        return [
            Figure(
                Self.name, own.sorted()[own.count / 2], "ms",
                baseline: plain.sorted()[plain.count / 2], wanted: .atMost(2))
        ]
    }

    private func milliseconds(_ words: String...) async throws -> Double {
        let start = ContinuousClock.now
        let tool = try await Tool.finished(["env", "LD_LIBRARY_PATH=\(folder)"] + words)
        guard tool.out.contains("n1") else { throw BenchmarkFailure("\(words[0]) lists no member") }
        return (.now - start) / .milliseconds(1)
    }
}
