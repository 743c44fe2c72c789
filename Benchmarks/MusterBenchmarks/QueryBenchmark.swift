internal import Foundation
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterSQLite
internal import MusterTools
internal import MusterWire

/// The time of `muster nodes` and `muster why`, from the start of the process to its end.
struct QueryBenchmark {
    /// An empty directory for the logs. The caller removes it.
    let directory: String
    /// The path of the built `muster`.
    let program: String

    /// Creates a log with one cluster of `nodes` nodes and `further` more decisions. If there are
    /// any, it also writes a snapshot of the end.
    func fill(_ name: String, nodes: Int, further: Int) async throws -> String {
        let path = "\(directory)/\(name).db"
        let log = try await SQLiteLog.open(path: path)
        var chain = try await SampleChain(on: log, nodeCount: nodes)
        let last = try await log.appendAll(nodes + 4 + further) { _ in [chain.nextRecord()] }
        if further > 0 { try await snapshot(chain.state, last, log) }
        await log.close()
        return path
    }

    private func snapshot(_ state: ClusterState, _ head: Offset, _ log: SQLiteLog) async throws {
        let snapshot = Snapshot(
            journalOffset: head.next, headOffset: head, foldVersion: Projection.foldVersion,
            state: state)
        let checkpoint = Checkpoint(
            partition: 0, positions: SortedMap(), journalFloor: head.next,
            foldVersion: Projection.foldVersion, clusters: [state.id])
        for record in [snapshot.outgoing(), checkpoint.outgoing()] {
            _ = try await log.append(NewRecord(record))
        }
    }

    /// The milliseconds of `muster nodes -o json`: the best of `rounds` runs.
    ///
    /// - Throws: if the program fails or does not print `nodes` nodes.
    func milliseconds(_ path: String, nodes: Int, rounds: Int) throws -> Double {
        try milliseconds(["nodes", "-o", "json"], path, rounds: rounds) { answer in
            let found = answer.components(separatedBy: "\"membership\"").count - 1
            return found == nodes ? nil : "muster nodes named \(found) of \(nodes) nodes"
        }
    }

    /// The milliseconds of `muster why` for a node whose only decision is one of the first, and for
    /// a group whose latest decisions are the last. The result is the slower of the two, each the
    /// best of `rounds` runs.
    func why(_ path: String, rounds: Int) throws -> Double {
        let node = try story(of: "n5", path, rounds) { $0.contains("\"nodeStarted\"") }
        let group = try story(of: "g0", path, rounds) { $0.contains("\"leaderObserved\"") }
        return max(node, group)
    }

    private func story(
        of name: String, _ path: String, _ rounds: Int, _ isTold: (String) -> Bool
    ) throws -> Double {
        try milliseconds(["why", name, "-o", "json"], path, rounds: rounds) { answer in
            isTold(answer) ? nil : "muster why does not tell the story of \(name): \(answer)"
        }
    }

    private func milliseconds(
        _ words: [String], _ path: String, rounds: Int, trouble: (String) -> String?
    ) throws -> Double {
        var best = Double.infinity
        for _ in 0..<rounds {
            var answer = Data()
            let seconds = try Stopwatch.seconds {
                answer = try Tool.run([program] + words + ["--log", "sqlite:\(path)"])
            }
            if let trouble = trouble(String(decoding: answer, as: UTF8.self)) {
                throw BenchmarkFailure(trouble)
            }
            best = min(best, seconds * 1000)
        }
        return best
    }
}
