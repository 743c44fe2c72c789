import Dispatch
import Foundation
import MusterLog
import MusterModel
import MusterTesting
import Testing

extension Scene {
    /// Starts the program on a terminal. Standard output and standard error are combined.
    func terminal(
        _ words: [String], environment: [String: String] = [:]
    ) throws -> Running {
        let typescript = ["/bin/sh", "-c", #"exec /usr/bin/script -qec "$*" /dev/null"#, "sh"]
        return try Running(
            words, muster, environment: ["TERM": "xterm"].merging(environment) { $1 },
            through: typescript)
    }

    /// The commands without an outcome, from `muster commands`.
    func outstanding() async throws -> [[String: Any]] {
        let json = try await muster("commands", "-o", "json").json()
        return try #require(json["commands"] as? [[String: Any]])
    }

    /// Acts for the agents: reports every outstanding command as done. Then n1 reports these
    /// members.
    func carryOut(seeing members: [Int], index: Int) async throws {
        var lines: [String] = []
        for command in try await outstanding() {
            let id = try #require(command["id"] as? String)
            let executor = try #require(command["executor"] as? String)
            let number = try #require(Int(executor.dropFirst()))
            lines.append(
                Self.event(
                    "commandSucceeded",
                    #"{"cluster":"orders",\#(Self.identity(number)),"command":"\#(id)"}"#))
        }
        let view = Self.report(members, index: index)
        let beats = members.map { Self.heartbeat($0) }
        try await publish(
            lines + beats + [Self.event("groupObserved", view), Self.event("groupObserved", view)])
    }

    /// Publishes an agent's message about a command, for example that the command has succeeded.
    func say(_ what: String, of command: [String: Any], _ more: String = "") async throws {
        let id = try #require(command["id"] as? String)
        let executor = try #require(command["executor"] as? String)
        let number = try #require(Int(executor.dropFirst()))
        try await publish([
            Self.event(
                what,
                #"{"cluster":"orders",\#(Self.identity(number)),"command":"\#(id)"\#(more)}"#)
        ])
    }

    /// Waits for an outstanding command with this action.
    func command(_ action: String) async throws -> [String: Any] {
        var found: [String: Any]?
        try await eventually("\(action) is issued") {
            found = try await outstanding().first { $0["action"] as? String == action }
            return found != nil
        }
        return try #require(found)
    }

    /// Appends heartbeats of these nodes and the view of n1 while the body runs.
    ///
    /// They are appended by a thread of this process, because a busy machine may start new
    /// processes too slowly for the lease.
    ///
    /// - Parameters:
    ///   - reached: the silent nodes that the leader has contact with.
    ///   - index: the log index of the configuration that n1 reports; nil: there are no views.
    ///   - cluster: another cluster than that of the scene. It has no views.
    func withHeartbeats(
        _ numbers: [Int], without silent: [Int], reaching reached: [Int] = [], index: Int? = 7,
        of cluster: String = "orders", serverStart: (@Sendable (Int) -> Int)? = nil,
        body: () async throws -> Void
    ) async throws {
        try await withLog { log in
            let count = try await log.partitionCounts()[.events] ?? 1
            let partition = Partitioner.partition(
                of: ClusterID(unchecked: cluster), count: UInt32(count))
            let start = ContinuousClock.now
            let timer = DispatchSource.makeTimerSource(queue: DispatchQueue(label: "heartbeats"))
            timer.schedule(deadline: .now(), repeating: .milliseconds(200))
            timer.setEventHandler {
                let age = Int((ContinuousClock.now - start) / .milliseconds(1))
                let away = Dictionary(
                    uniqueKeysWithValues: silent.map { ($0, reached.contains($0) ? 0 : age) })
                var lines = numbers.map {
                    (
                        Topic.heartbeats,
                        Self.heartbeat($0, cluster: cluster, serverStart: serverStart?($0))
                    )
                }
                if let index {
                    let view = Self.report((numbers + silent).sorted(), index: index, away: away)
                    lines.append((.events, Self.event("groupObserved", view)))
                }
                for (topic, line) in lines {
                    log.submit(Self.record(line, cluster, TopicPartition(topic, partition))) { _ in
                    }
                }
            }
            timer.resume()
            defer { timer.cancel() }
            try await body()
        }
    }

    /// Runs a manager while the three nodes send heartbeats. A busy machine may need longer than the
    /// default lease, and then each silence would be a decision more.
    func runningWithHeartbeats(_ body: () async throws -> Void) async throws {
        try await withHeartbeats([1, 2, 3], without: [], index: nil) {
            try await running { try await body() }
        }
    }

    /// The record that `muster publish lines` writes for an event.
    private static func record(
        _ line: String, _ cluster: String, _ partition: TopicPartition
    ) -> NewRecord {
        let type = Header(
            name: Array("content-type".utf8), value: Array("application/cloudevents+json".utf8))
        return NewRecord(
            partition, key: Array(cluster.utf8), headers: [type], value: Array(line.utf8))
    }
}
