import Foundation
import MusterTools
import Testing

/// Mistakes of people who begin with Muster.
@Suite(.timeLimit(.minutes(30)))
struct FirstStepsTests {
    @Test func `a dry run refuses a removal delay that a manager would refuse`() async throws {
        try await Scene.withManager(.file) { scene in
            let words = [
                "configure", "--cluster", "orders", "--lease", "10s", "--removal-delay", "45s",
            ]
            let dry = try await scene.muster.run(words + ["--dry-run"])
            #expect(dry.status == 6 && dry.out.contains("under the minimum"), "\(dry.out)")
            let real = try await scene.muster.run(words)
            #expect(real.status == 6 && real.out.contains("under the minimum"), "\(real.out)")
        }
    }

    @Test func `a manager names its log with the whole path`() async throws {
        try await Scene.with(.file) { scene in
            let manager = try scene.muster.start("manager")
            try await manager.until("the log is \(scene.url)")
            manager.signal(SIGTERM)
            #expect(try await manager.end().status == 0)
        }
    }

    /// `script` runs the manager on a terminal.
    private func onTerminal(_ scene: Scene, _ line: String, answer: String) async throws -> String {
        let script = try Tool(
            ["script", "-qec", "\(Muster.executable.path()) \(line)", "/dev/null"],
            in: scene.folder, environment: scene.muster.environment, input: Data(answer.utf8))
        script.wait()
        return script.out
    }

    @Test func `on a terminal, a manager asks before it creates a log that nothing names`()
        async throws
    {
        try await Scene.with(.file) { scene in
            let said = try await onTerminal(scene, "manager", answer: "n\n")
            #expect(said.contains("create \(scene.url)?") && said.contains("no log was created"))
            let file = scene.folder.appending(path: "muster.db").path()
            #expect(!FileManager.default.fileExists(atPath: file))
        }
    }

    @Test func `a check of messages names members that have no effect`() async throws {
        try await Scene.with(.file) { scene in
            let lines = [
                Scene.nodeUp(1).replacing(#""role""#, with: #""adress":"a:1","role""#),
                Scene.event("groupObserved", Scene.report()).replacing("match", with: "macth"),
                Scene.nodeUp(2).replacing(#""role""#, with: #""zone":"z1","role""#),
            ]
            try scene.write(lines.map { $0 + "\n" }.joined(), to: "facts.jsonl")
            let run = try await scene.muster("publish", "lines", "facts.jsonl", "--check")
            #expect(run.status == 0 && run.err.lines.count == 2, "\(run.err)")
            #expect(run.err.contains(#"facts.jsonl:1: /data has the unknown field "adress""#))
            #expect(run.err.contains(#"did you mean "address"?"#))
            #expect(run.err.contains("/data/groups/0/view/members/0"), "\(run.err)")
        }
    }

    @Test func `heartbeats of a node that was never announced are mentioned`() async throws {
        try await Scene.withManager(.file) { scene in
            try await scene.publish([Scene.heartbeat(7)])
            let status = try await scene.muster("status", "-o", "wide")
            #expect(status.out.contains("n7 sends heartbeats"), "\(status.out)")
            try await scene.publish([Scene.nodeUp(7)])
            try await eventually("n7 is known") {
                try await !scene.muster("status", "-o", "wide").out.contains("n7 sends heartbeats")
            }
        }
    }
}

extension String {
    fileprivate var lines: [Substring] { split(separator: "\n") }
}
