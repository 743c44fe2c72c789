import Foundation
import MusterAgent
import MusterReleases
import MusterTesting
import MusterTools
import Testing

/// Managers and agents continue with the logs and folders of released versions.
@Suite(.timeLimit(.minutes(30))) struct ContinuingTests {
    /// The clusters of a log, with their heads in the format of `verify --expect`.
    private func heads(_ program: Program) async throws -> [(cluster: String, head: String)] {
        let run = await program(["verify", "--journal-only", "-o", "json"])
        let result = try JSONSerialization.jsonObject(with: Data(run.out.utf8))
        let clusters = (result as? [String: Any])?["clusters"] as? [[String: Any]]
        return try #require(clusters).compactMap { cluster in
            guard let name = cluster["cluster"] as? String, let head = cluster["head"] as? String
            else { return nil }
            return (name, head)
        }
    }

    @Test(arguments: FrozenRelease.logs)
    func `a manager continues with a log and keeps its decisions`(_ log: FrozenLog) async throws {
        try await log.withCopy { program in
            let before = await program(["verify", "--journal-only", "-o", "name"])
            let heads = try await heads(program)
            try #require(!heads.isEmpty)
            // The inputs of these logs are older than their retention. On a slow machine, it would delete them
            // before the manager has read them.
            _ = try Tool.text(of: [
                "sqlite3", program.log.path(), "UPDATE topics SET retention = NULL",
            ])
            _ = try await program.managed {
                for (cluster, _) in heads.prefix(3) {
                    let run = await program([
                        "configure", "--cluster", cluster, "--reason", "test entry", "--as", "test",
                        "--timeout", "10m",
                    ])
                    #expect(run.code == 0, "\(cluster): \(run.out) \(run.err)")
                }
            }
            let expected = heads.flatMap { ["--expect", $0.head] }
            let after = await program(["verify", "--journal-only", "-o", "name"] + expected)
            #expect(after.code == before.code, "\(after.out) \(after.err)")
            let log = await program(["log", "--cluster", heads[0].cluster, "-o", "json"])
            #expect(log.out.contains("test entry"))
        }
    }

    @Test(arguments: FrozenRelease.all)
    func `a policy file of a released version sets all of its values`(_ release: FrozenRelease)
        async throws
    {
        try await FrozenLog(release: release, name: "dev").withCopy { program in
            let file = program.folder.appending(path: "policy.yaml").path()
            _ = try await program.managed {
                let run = await program([
                    "configure", "--cluster", "dev", "--file", file, "--as", "test", "--timeout",
                    "10m",
                ])
                #expect(run.code == 0, "\(run.err)")
            }
            let text = try String(contentsOf: URL(filePath: file), encoding: .utf8)
            // The elements of a list may be indented or not.
            let wanted = text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map {
                $0.trimmingPrefix("  ")
            }
            let found = Set(await program(["policy", "-o", "yaml"]).out.split(separator: "\n"))
            #expect(wanted.count > 20 && wanted.allSatisfy(found.contains), "\(found)")
        }
    }

    @Test(arguments: FrozenRelease.logs)
    func `the audit of an exported journal with one value per line is the same`(_ log: FrozenLog)
        async throws
    {
        try await log.withCopy { program in
            let partitions = try program.query(
                "SELECT DISTINCT partition FROM records WHERE topic = 'journal'")
            var words = ["verify", "-o", "name"]
            for partition in partitions.split(separator: "\n") {
                let file = program.folder.appending(path: "journal-\(partition).txt")
                let lines = try program.query(
                    """
                    SELECT value FROM records WHERE topic = 'journal' AND partition = \(partition) \
                    ORDER BY offset
                    """)
                try lines.write(to: file, atomically: false, encoding: .utf8)
                words += ["--file", file.path()]
            }
            let copied = await program(words)
            let own = await program(["verify", "--journal-only", "-o", "name"])
            #expect(copied.out == own.out && copied.code == own.code, "\(copied.err)")
        }
    }

    @Test(arguments: FrozenRelease.all)
    func `a journal that Kafka's consumer printed is intact`(_ release: FrozenRelease) async throws
    {
        let names = release.files(ending: ".txt.gz").filter { $0.contains(".journal-") }
        try #require(!names.isEmpty)
        for partitions in Dictionary(grouping: names, by: { $0.prefix { $0 != "." } }).values {
            try await TemporaryFolder.with { folder in
                var words = ["verify", "--accept-earlier-rules"]
                for name in partitions {
                    let file = folder.appending(path: name)
                    try release.unpacked("\(name).txt").write(to: file)
                    words += ["--file", file.path()]
                }
                let run = await Program(folder: folder)(words)
                #expect(run.code == 0 && run.out.contains("intact"), "\(run.out) \(run.err)")
            }
        }
    }

    @Test(arguments: FrozenRelease.logs.filter { $0.name == "lists" })
    func `an open copy ends with its command, and answers the request that waits`(_ log: FrozenLog)
        async throws
    {
        try await log.withCopy { program in
            try program.change("UPDATE topics SET retention = NULL")
            let only = ["--cluster", "waiting-add"]
            let listed = await program(["topics", "commands", "-o", "json"] + only)
            let result = try Answer.parse(listed.out) as? [String: [[String: Any]]]
            let copy = try #require(result?["commands"]?.last?["id"] as? String)
            _ = try await program.managed {
                for words in [
                    ["publish", "synced", "--node", "n2", "--command", copy],
                    ["wait", "--for", "node/n2=member", "--for", "request/add-n2=ended"]
                        + ["--timeout", "2m"],
                ] {
                    let run = await program(words + only)
                    #expect(run.code == 0, "\(run.out) \(run.err)")
                }
            }
            let members = try await ListAnswer(to: ["nodes"] + only, by: program)
            #expect(members.lines.contains("/nodes[1]/memberSince = 2"), "\(members.lines)")
        }
    }

    @Test(arguments: FrozenRelease.all)
    func `an agent continues with the data folder of its node`(_ release: FrozenRelease)
        async throws
    {
        let log = FrozenLog(release: release, name: "etcd")
        try await log.withCopy { program in
            let data = program.folder.appending(path: "data")
            try FileManager.default.copyItem(at: release.folder.appending(path: "agent"), to: data)
            // Without any data of the server, the disk would count as lost.
            try Data("raft".utf8).write(to: data.appending(path: "state"))
            let marker = try String(
                contentsOf: data.appending(path: "muster-node"), encoding: .utf8)
            let name = String(try #require(marker.firstMatch(of: /"node":"(\w+)"/)).output.1)
            let hooks = try Self.hooks(in: program.folder)
            let before = try await node(name, program)
            _ = try await program.managed {
                let agent = try await Agent(
                    of: name, in: "kv", data: data.path(), hooks: hooks.path(),
                    log: "sqlite:" + program.log.path())
                let work = Task { try await agent.run() }
                defer { work.cancel() }
                try await waitForStart(before.start + 1, of: name, program)
                work.cancel()
                try await work.value
            }
            #expect(try await node(name, program).store == before.store)
        }
    }

    /// A folder with a hook that reports a node without groups.
    private static func hooks(in folder: URL) throws -> URL {
        let hooks = folder.appending(path: "hooks")
        try FileManager.default.createDirectory(
            at: hooks, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o755])
        let observe = #"echo '{"blank":false,"groups":[],"list":[]}'"#
        let hook = hooks.appending(path: "observe")
        try Data("#!/bin/sh\n\(observe)\n".utf8).write(to: hook)
        try FileManager.default.setAttributes(
            [.posixPermissions: 0o755], ofItemAtPath: hook.path())
        return hooks
    }

    private func waitForStart(_ start: Int, of name: String, _ program: Program) async throws {
        try await eventually("\(name) has start \(start)") {
            try await node(name, program).start == start
        }
    }

    /// The start and the store of a node.
    private func node(_ name: String, _ program: Program) async throws -> (
        start: Int, store: String
    ) {
        let run = await program(["node", name, "-o", "json"])
        let result = try JSONSerialization.jsonObject(with: Data(run.out.utf8))
        let node = try #require(result as? [String: Any], "\(run.err)")
        return (
            try #require((node["start"] as? String).flatMap { Int($0) }),
            try #require(node["store"] as? String)
        )
    }
}
