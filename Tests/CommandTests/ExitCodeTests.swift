import Foundation
import MusterTesting
import MusterTools
import Testing

/// Commands end with the exit codes that the manual defines.
@Suite(.timeLimit(.minutes(30)))
struct ExitCodeTests {
    @Test(arguments: SceneLog.all)
    func `0 for existing names, and 5 for unknown nodes, clusters, decisions and records`(
        log: SceneLog
    ) async throws {
        try await Scene.withManager(log) { scene in
            #expect(try await scene.muster("status").status == 0)
            #expect(try await scene.muster("node", "n1").status == 0)
            let node = try await scene.muster("node", "n7")
            #expect(node.status == 5 && node.err.contains("no node \"n7\""), "\(node.err)")
            let cluster = try await scene.muster("nodes", "--cluster", "other")
            #expect(cluster.status == 5 && cluster.err.contains("other"), "\(cluster.err)")
            #expect(try await scene.muster("why", "n7", "--all").status == 5)
            #expect(try await scene.muster("at", "4711").status == 5)
            #expect(try await scene.muster("quarantine", "show", "events/0/9").status == 5)
        }
    }

    @Test func `status counts old inputs that wait for a manager, and ends with 3`() async throws {
        try await Scene.withFacts { scene in
            try scene.sqlite("UPDATE records SET time = time - 3600000 WHERE topic = 'events'")
            let run = try await scene.muster("status")
            #expect(run.status == 3 && run.out.contains("check that a manager runs"), "\(run.out)")
            #expect(run.out.contains("4 inputs wait, the oldest since "), "\(run.out)")
            #expect(run.out.contains(/inputs waiting +4\n/), "\(run.out)")
        }
    }

    @Test func `status ends with 3 if no manager runs, even if no input waits`() async throws {
        try await Scene.withFacts { scene in
            try await scene.running {
                try await scene.waitUntilDecided()
                #expect(try await !scene.muster("status").out.contains("no manager has reported"))
            }
            try scene.sqlite("UPDATE records SET time = time - 60000 WHERE topic = 'snapshots'")
            let run = try await scene.muster("status")
            #expect(run.status == 3 && run.out.contains("no manager has reported"), "\(run.out)")
            #expect(run.out.contains("none runs, or it hangs, or it cannot write"), "\(run.out)")
            #expect(
                try await scene.muster("doctor").out.contains(
                    "none runs, or it hangs, or it cannot write"))
        }
    }

    @Test func `4 if the log does not exist or is not a database`() async throws {
        try await Scene.with { scene in
            for words in [["nodes"], ["status"], ["log"], ["replay"], ["why", "n1"], ["watch"]] {
                let run = try await scene.muster.run(words)
                #expect(run.status == 4 && run.out.isEmpty, "\(words): \(run.err)")
                #expect(run.err.contains("does not exist"), "\(run.err)")
            }
            try scene.write("this is no database, and never was one", to: "muster.db")
            for words in [["nodes"], ["manager"], ["topics", "list"]] {
                let run = try await scene.muster.run(words)
                #expect(run.status == 4 && run.err.contains("muster.db"), "\(words): \(run.err)")
            }
            let left = try String(
                contentsOf: scene.folder.appending(path: "muster.db"), encoding: .utf8)
            #expect(left == "this is no database, and never was one")
        }
    }

    @Test func `requests and publish commands do not create a missing log`() async throws {
        try await Scene.with { scene in
            let remove = try await scene.muster("remove", "n1", "--log", "sqlite:typo.db")
            #expect(remove.status == 4, "\(remove.err)")
            let publish = try await scene.muster(
                "publish", "node-reported-up", "--cluster", "orders", "--node", "n1", "--log",
                "sqlite:typo.db")
            #expect(publish.status == 4, "\(publish.err)")
            let lines = try await scene.muster("publish", "lines", "-", "--log", "sqlite:typo.db")
            #expect(lines.status == 4, "\(lines.err)")
            #expect(!FileManager.default.fileExists(atPath: scene.folder.path() + "/typo.db"))
        }
    }

    @Test
    func `an agent: 4 without a log, 64 for missing hooks, 7 for hooks writable by others`()
        async throws
    {
        try await Scene.with { scene in
            let words = ["agent", "--cluster", "orders", "--node", "n1", "--data", "data"]
            func hooks(_ path: String, _ status: Int32, _ sentence: String) async throws {
                let run = try await scene.muster.run(words + ["--hooks", path])
                #expect(run.status == status && run.err.contains(sentence), "\(path): \(run.err)")
            }
            let run = try await scene.muster.run(
                words + ["--etcd", ClosedPort.urls[0], "--etcd-peer", ClosedPort.urls[1]])
            #expect(run.status == 4 && run.err.contains("does not exist"), "\(run.err)")
            let place = scene.folder.appending(path: "hooks").path()
            try await hooks(place, 64, "No such file or directory")
            try scene.write("no directory", to: "hooks")
            try await hooks(place, 64, "is no directory")
            try FileManager.default.removeItem(atPath: place)
            try FileManager.default.createDirectory(
                atPath: place, withIntermediateDirectories: false)
            try FileManager.default.setAttributes([.posixPermissions: 0o777], ofItemAtPath: place)
            // A relative path names the same folder.
            for path in [place, "hooks"] { try await hooks(path, 7, "is writable by others") }
            // These runs create no data folder, so they use no start number of the node.
            let data = scene.folder.appending(path: "data").path()
            #expect(!FileManager.default.fileExists(atPath: data))
        }
    }

    @Test func `64 for invalid options of an agent, before it creates its data folder`()
        async throws
    {
        try await Scene.with { scene in
            let node = ["agent", "--cluster", "c", "--node", "n1", "--data", "data"]
            let own = ["--etcd", ClosedPort.urls[0], "--etcd-peer", ClosedPort.urls[1]]
            let form = "the form http://HOST:PORT or https://HOST:PORT"
            let twice = ["--watch", "n1=tcp://h:1", "--watch", "n1=tcp://h:2"]
            let cases: [([String], String)] = [
                (node, "neither --hooks nor --etcd"),
                (node + own.suffix(2), "--etcd-peer is given without --etcd"),
                (node + ["--etcd", "http://", "--etcd-peer", "http://h:2"], form),
                (node + ["--etcd", "http://h:99999", "--etcd-peer", "http://h:2"], form),
                (node + ["--etcd", "tcp://h:1", "--etcd-peer", "http://h:2"], form),
                (node + ["--etcd", "http://h:1", "--etcd-peer", "h:2"], form),
                (node + own + ["--etcd-metrics", "metrics"], form),
                (node + own + ["--etcd-other", "http://u:p@h:1"], form),
                (node + own + ["--hook-limit", "0s"], "--hook-limit needs at least 50ms"),
                (node + own + ["--beat-every", "1ms"], "--beat-every needs at least 50ms"),
                (node + own + ["--etcd-user", "root"], "needs --etcd-password-file"),
                (["agent", "--cluster", "c"] + twice, "--watch names the node n1 twice"),
            ]
            for (words, sentence) in cases {
                let run = try await scene.muster.run(words)
                #expect(run.status == 64 && run.err.contains(sentence), "\(words): \(run.err)")
            }
            let data = scene.folder.appending(path: "data").path()
            #expect(!FileManager.default.fileExists(atPath: data))
        }
    }

    @Test func `64 for invalid arguments and options`() async throws {
        try await Scene.with { scene in
            let cases = [
                ["nodes", "--log", "kafka://"], ["nodes", "--log", "nothing"],
                ["nodes", "--log", "sqlite:"], ["remove"],
                ["extend", "n1", "--by", "soon"], ["wait"], ["wait", "--for", "node/n1=green"],
                ["at", "yesterday-ish"], ["publish", "node-up", "--cluster", "c"],
                ["nodes", "-o", "xml"], ["publish", "lines", "missing.jsonl"],
            ]
            let watch = ["agent", "--cluster", "c", "--watch", "n1=\(ClosedPort.urls[0])"]
            let ofNodes = [
                ["--leave"], ["--hooks", "/hooks"], ["--data", "/data"], ["--node", "n"],
            ]
            for words in ofNodes {
                let run = try await scene.muster.run(watch + words)
                #expect(run.status == 64 && run.err.contains(words[0]), "\(words): \(run.err)")
            }
            for words in cases {
                let run = try await scene.muster.run(words)
                #expect(run.status == 64, "\(words): \(run.status) \(run.err)")
                #expect(run.err.hasPrefix("muster: ") && run.out.isEmpty, "\(words): \(run.err)")
            }
        }
    }

    @Test(arguments: SceneLog.all)
    func `6 if refused, 8 if undecided, and a repeated request id has no second effect`(
        log: SceneLog
    ) async throws {
        try await Scene.withFacts(log) { scene in
            let pending = try await scene.muster(
                "configure", "--cluster", "orders", "--timeout", "200ms", "--id", "c1")
            #expect(pending.status == 8 && pending.out.contains("no manager"), "\(pending.out)")
            let noWait = try await scene.muster(
                "configure", "--cluster", "orders", "--no-wait", "--id", "c2")
            #expect(noWait.status == 0 && noWait.out.contains(": sent"), "\(noWait.out)")
            try await scene.runningWithHeartbeats {
                try await scene.muster("wait", "--for", "cluster/orders=configured")
                let refused = try await scene.muster("extend", "n1", "--id", "e1")
                #expect(refused.status == 6, "\(refused.out) \(refused.err)")
                let before = try await scene.counts()["requests"]
                let again = try await scene.muster("extend", "n1", "--id", "e1", "-o", "json")
                #expect(again.status == 6 && again.err.contains("used before"), "\(again.err)")
                #expect(try again.json()["outcome"] as? String == "rejected")
                #expect(try await scene.counts()["requests"] == before)
                let other = try await scene.muster("resume", "--id", "c1")
                #expect(other.status == 6 && other.err.contains("used before, to"), "\(other.err)")
                let done = try await scene.muster("configure", "--id", "c1")
                #expect(done.status == 0 && done.err.contains("used before"), "\(done.err)")
            }
        }
    }

    @Test(arguments: SceneLog.all)
    func `6 if topics create asks for another number of partitions than the log has`(log: SceneLog)
        async throws
    {
        try await Scene.withFacts(log) { scene in
            let run = try await scene.muster("topics", "create", "--partitions", "8")
            #expect(run.status == 6 && run.err.contains("2 partitions"), "\(run.err)")
            #expect(try await scene.muster("topics", "create").status == 0)
        }
    }

    @Test(arguments: SceneLog.all)
    func `8 if the condition of wait is not met in time`(log: SceneLog) async throws {
        try await Scene.withManager(log) { scene in
            let run = try await scene.muster(
                "wait", "--for", "node/n1=down", "--timeout", "200ms")
            #expect(run.status == 8, "\(run.out)")
        }
    }

    /// Runs a program as a user without permissions.
    private static let nobody = [
        "/usr/bin/setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
    ]

    /// Whether this process can become another user, and that user can run the program.
    private static let canBeNobody: Bool = {
        if getuid() != 0 { return false }
        return (try? Tool.run(nobody + ["/usr/bin/test", "-x", Muster.executable.path()])) != nil
    }()

    @Test(.enabled(if: canBeNobody, "needs root, and a build folder that all users can read"))
    func `7 if the user may not open the file of the log`() async throws {
        try await Scene.withFacts { scene in
            try FileManager.default.setAttributes(
                [.posixPermissions: 0o755], ofItemAtPath: scene.folder.path())
            try FileManager.default.setAttributes(
                [.posixPermissions: 0o600],
                ofItemAtPath: scene.folder.appending(path: "muster.db").path())
            let run = try await Running(["nodes"], scene.muster, through: Self.nobody).end()
            #expect(run.status == 7 && run.err.contains("muster.db"), "\(run.err)")
        }
    }

    @Test(arguments: SceneLog.all)
    func `after a signal, a manager ends with 0, and a stream with the signal's code`(log: SceneLog)
        async throws
    {
        try await Scene.withFacts(log) { scene in
            try await scene.running {
                let follow = try scene.muster.start("log", "-f")
                try await follow.until("nodeStarted")
                follow.signal(SIGINT)
                let end = try await follow.end()
                #expect(end.status == 130 || (end.isSignal && end.status == SIGINT))
                let watch = try scene.muster.start("watch")
                try await watch.until("read just now")
                watch.signal(SIGTERM)
                let over = try await watch.end()
                #expect(over.status == 143 || (over.isSignal && over.status == SIGTERM))
            }
        }
    }
}
