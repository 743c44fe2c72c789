import Foundation
import MusterTesting
import Testing

/// Misspelled names of clusters: the warnings, and the removal of such a cluster.
@Suite(.timeLimit(.minutes(30)))
struct ClusterNameTests {
    private func up(_ scene: Scene, _ cluster: String) async throws -> Muster.Run {
        try await scene.muster(
            "publish", "node-up", "--cluster", cluster, "--node", "n1", "--store", Scene.stores[0],
            "--boot", Scene.stores[0])
    }

    @Test func `a similar cluster name gives a warning, and a name with outer spaces is refused`()
        async throws
    {
        try await Scene.withManager { scene in
            let known = try await up(scene, "orders")
            #expect(known.status == 0 && !known.err.contains("warning"), "\(known.err)")
            for name in ["ordres", "ORDERS", "order", "or-ders", "ｏｒｄｅｒｓ"] {
                let run = try await up(scene, name)
                #expect(run.status == 0, "\(name): \(run.err)")
                let warned = "warning: \"\(name)\" is a new cluster, but \""
                #expect(run.err.contains(warned), "\(name): \(run.err)")
            }
            let other = try await up(scene, "invoices")
            #expect(other.status == 0 && !other.err.contains("warning"), "\(other.err)")
            let agent = ["agent", "--node", "n1", "--data", "d", "--hooks", scene.folder.path()]
            let nodeUp = ["publish", "node-up", "--node", "n1", "--store", Scene.stores[0]]
            for words in [["configure"], agent, nodeUp] {
                let run = try await scene.muster.run(words + ["--cluster", " orders "])
                let said = "the cluster name \" orders \" begins or ends with a space"
                #expect(run.status == 64 && run.err.contains(said), "\(words): \(run.err)")
            }
            let line = Scene.nodeUp(1, cluster: "Orders")
            let lines = try await scene.muster(
                "publish", "lines", "-", input: Data((line + "\n" + line).utf8))
            #expect(lines.err.components(separatedBy: "\"Orders\" is a new cluster").count == 2)
            let wide = try await scene.muster(
                "publish", "lines", "-", input: Data(Scene.nodeUp(1, cluster: " bills").utf8))
            #expect(
                wide.status == 1 && wide.err.contains("\" bills\" begins or ends"), "\(wide.err)")
        }
    }

    @Test func `forget removes a cluster that was created by mistake`() async throws {
        try await Scene.withManager { scene in
            _ = try await up(scene, "oders")
            try await scene.withHeartbeats([1], without: [], index: nil, of: "oders") {
                try await scene.muster("wait", "--cluster", "oders", "--for", "node/n1=up")
                let early = try await scene.muster("forget", "--cluster", "oders")
                #expect(early.status == 6 && early.out.contains("n1 is up"), "\(early.out)")
            }
            try await scene.muster(
                "publish", "node-stopping", "--cluster", "oders", "--node", "n1", "--store",
                Scene.stores[0])
            try await scene.waitUntilDecided()
            let done = try await scene.muster("forget", "--cluster", "oders", "-m", "a slip")
            #expect(done.status == 0, "\(done.out) \(done.err)")
            #expect(try await scene.muster("clusters", "-o", "name").lines == ["orders"])
            #expect(try await scene.muster("nodes").status == 0, "one cluster is left")
            let wait = try await scene.muster("wait", "--for", "node/n2=member")
            #expect(wait.status == 0, "it waits for the other cluster: \(wait.out)")
            // Its history stays. The next message with this name creates the cluster again.
            let log = try await scene.muster("log", "--cluster", "oders").out
            #expect(log.contains("the cluster is forgotten"), "\(log)")
            _ = try await up(scene, "oders")
            try await eventually("the cluster exists again") {
                try await scene.muster("clusters", "-o", "name").lines.count == 2
            }
            let kept = try await scene.muster("forget", "--cluster", "orders")
            #expect(kept.status == 6, "a cluster with members stays: \(kept.out)")
            let nothing = try await scene.muster("forget")
            #expect(nothing.status == 64 && nothing.err.contains("no node or cluster is given"))
        }
    }

    @Test func `an agent refuses the data folder of another cluster, and says how to recover`()
        async throws
    {
        try await Scene.withManager { scene in
            try scene.write("#!/bin/sh\n", to: "observe")
            let words = [
                "agent", "--node", "n1", "--data", "data", "--hooks", scene.folder.path(),
            ]
            let first = try Running(words + ["--cluster", "ordres"], scene.muster)
            try await eventually("the agent has marked its data folder") {
                FileManager.default.fileExists(
                    atPath: scene.folder.appending(path: "data/muster-node").path())
            }
            first.signal(SIGKILL)
            let warned = "warning: \"ordres\" is a new cluster, but \"orders\" exists"
            #expect(try await first.end().err.contains(warned))
            let second = try await scene.muster.run(words + ["--cluster", "orders"])
            #expect(second.status == 6, "\(second.err)")
            #expect(second.err.contains("belongs to the node n1 of the cluster ordres"))
            let advice = "correct the wrong name, or give the node another directory"
            #expect(second.err.contains(advice), "\(second.err)")
            #expect(!second.err.contains("delete"), "\(second.err)")
        }
    }
}
