import Foundation
import MusterTesting
import Testing

/// The surroundings of a test: a folder with a log, and a cluster of three nodes with one group.
struct Scene {
    var muster: Muster
    var folder: URL { muster.folder }

    static let stores = (1...12).map { number in
        String(repeating: "0", count: 32 - "\(number)".count) + "\(number)"
    }

    /// Runs the body with a temporary folder, which is deleted afterwards.
    static func with(
        _ log: SceneLog = .usual, _ body: (Scene) async throws -> Void
    ) async throws {
        let folder = FileManager.default.temporaryDirectory.appending(
            path: "muster-commands-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }  // the test may have deleted it
        let environment = [
            "HOME": folder.path(), "XDG_CONFIG_HOME": folder.path() + "/config", "USER": "lia",
            "LC_ALL": "C.UTF-8", "PATH": "/usr/bin:/bin", "TMPDIR": folder.path(),
        ].merging(log.variables()) { $1 }
        try await body(Scene(muster: Muster(folder: folder, environment: environment)))
    }

    /// Runs the body on a log with topics, and with the first facts of three nodes.
    static func withFacts(
        _ log: SceneLog = .usual, _ body: (Scene) async throws -> Void
    ) async throws {
        try await with(log) { scene in
            try await scene.prepare("topics", "create", "--partitions", "2")
            try await scene.publish(scene.facts)
            try await body(scene)
        }
    }

    /// Runs the body with a running manager, a configured cluster, and new heartbeats of its nodes.
    /// The limits of the policy are so long that no node becomes silent during a test.
    ///
    /// - Parameter then: runs after the manager has stopped.
    static func withManager(
        _ log: SceneLog = .usual, _ body: (Scene) async throws -> Void,
        then: (Scene) async throws -> Void = { _ in }
    ) async throws {
        try await with(log) { scene in
            try await scene.prepare("topics", "create", "--partitions", "2")
            try await scene.running {
                try await scene.withDecidedFacts {
                    try await scene.prepare(
                        "configure", "--cluster", "orders", "--voters-min", "2", "--lease", "20m",
                        "--removal-delay", "2h", "--observation-age-max", "2h", "--change-limit",
                        "2h", "--reason", "test", "--timeout", "10m")
                }
                try await scene.publish(scene.beats + scene.beats)
                // The log does not change before the body changes it.
                try await scene.waitUntilDecided()
                try await body(scene)
            }
            try await then(scene)
        }
    }

    /// Runs a command that must succeed, and that the test is not about.
    func prepare(_ words: String...) async throws {
        let run = await muster.runInProcess(words)
        try #require(run.status == 0, "\(words): \(run.out) \(run.err)")
    }

    /// Publishes the first facts of three nodes, and runs the body after the manager has decided
    /// them. Meanwhile the nodes send heartbeats, so that a busy machine does not make them silent.
    func withDecidedFacts(_ body: () async throws -> Void) async throws {
        try await publish(facts)
        try await withHeartbeats([1, 2, 3], without: [], index: nil) {
            try await waitUntilDecided()
            try await body()
        }
    }

    /// Runs a manager while the body runs, and then stops it with SIGTERM.
    func running(_ words: String..., body: () async throws -> Void) async throws {
        let manager = try Running(
            ["manager", "--log-level", "info"] + words, muster)
        do {
            try await manager.until("works on partition")
            try await body()
        } catch {
            manager.signal(SIGKILL)
            throw error
        }
        manager.signal(SIGTERM)
        let end = try await manager.end()
        #expect(end.status == 0 && !end.isSignal, "\(end.err)")
    }

    /// Waits until a manager has considered all facts and requests. It reads them from different
    /// topics, so otherwise it may decide a later request before an earlier fact.
    func waitUntilDecided() async throws {
        try await eventually("no input waits") {
            try await muster("status", "-o", "json").json()["waiting"] as? Int == 0
        }
    }

    func publish(_ lines: [String], _ words: String...) async throws {
        let file = folder.appending(path: ".lines-\(UUID().uuidString)")
        try Data(lines.map { $0 + "\n" }.joined().utf8).write(to: file)
        let run = await muster.runInProcess(["publish", "lines", file.path()] + words)
        try FileManager.default.removeItem(at: file)
        try #require(run.status == 0, "\(run.err)")
    }

    /// A CloudEvent in structured mode.
    static func event(
        _ type: String, _ data: String, id: String = UUID().uuidString
    ) -> String {
        #"{"specversion":"1.0","id":"\#(id)","source":"/test","type":"muster.\#(type).v1","#
            + #""data":\#(data)}"#
    }

    static func identity(_ number: Int) -> String {
        #""node":"n\#(number)","store":"\#(stores[number - 1])","start":"1""#
    }

    static func nodeUp(_ number: Int, cluster: String = "orders") -> String {
        event(
            "nodeUp",
            #"{"cluster":"\#(cluster)",\#(identity(number)),"boot":"\#(stores[number - 1])","#
                + #""role":"voter","blank":false,"groupsVersion":"1","groups":["#
                + #"{"group":"g1","capabilities":{}}]}"#)
    }

    /// The report of n1, the leader of g1, about the group's members.
    ///
    /// - Parameters:
    ///   - learners: the last log index of each learner, by the node's number. The commit index is
    ///     100.
    ///   - away: the milliseconds since the leader's last contact with a member, by the node's
    ///     number.
    static func report(
        _ members: [Int] = [1, 2, 3], learners: [Int: Int] = [:], index: Int = 7,
        away: [Int: Int] = [:]
    ) -> String {
        let list = (members + learners.keys.sorted()).map {
            #"{"node":"n\#($0)","store":"\#(stores[$0 - 1])","#
                + #""role":"\#(learners[$0] == nil ? "voter" : "learner")","#
                + #""match":"\#(learners[$0] ?? 100)","contactAge":"\#(away[$0] ?? 0)"}"#
        }.joined(separator: ",")
        return #"{"cluster":"orders",\#(identity(1)),"groups":[{"group":"g1","state":"leader","#
            + #""term":"3","leader":"n1","applied":"100","view":{"confirmed":true,"#
            + #""changePermitted":true,"pending":false,"version":{"term":"3","index":"\#(index)"},"#
            + #""commit":"100","members":[\#(list)]}}]}"#
    }

    /// Three nodes come up, and n1 reports the group that it leads.
    var facts: [String] { Self.facts }

    static var facts: [String] {
        (1...3).map { nodeUp($0) } + [event("groupObserved", report())]
    }

    /// One heartbeat of each node.
    var heartbeats: [String] { (1...3).map { Self.heartbeat($0) } }

    static func heartbeat(_ number: Int, cluster: String = "orders", serverStart: Int? = nil)
        -> String
    {
        let start = serverStart.map { #","serverStart":"\#($0)""# } ?? ""
        return event(
            "heartbeat",
            #"{"cluster":"\#(cluster)",\#(identity(number)),"boot":"\#(stores[number - 1])"\#(start)}"#
        )
    }

    /// One heartbeat of each node, and a report of n1.
    var beats: [String] { beats(index: 7) }

    /// - Parameter index: the log index of the configuration that n1 reports.
    func beats(index: Int) -> [String] {
        heartbeats + [Self.event("groupObserved", Self.report(index: index))]
    }

    /// The number of records in each topic.
    func counts() async throws -> [String: String] {
        let topics = try await muster("topics", "list", "-o", "json").json()["topics"]
        var counts: [String: String] = [:]
        for topic in try #require(topics as? [[String: Any]]) {
            let name = try #require(topic["topic"] as? String)
            counts[name] = topic["records"] as? String
        }
        return counts
    }
}
