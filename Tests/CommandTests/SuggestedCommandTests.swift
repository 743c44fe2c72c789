import Foundation
import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterTableChecks
import MusterTesting
import Testing
import muster

/// The commands that Muster suggests in its output can be typed as they are.
@Suite(.timeLimit(.minutes(30)))
struct SuggestedCommandTests {
    /// The commands in backticks.
    private func suggested(_ text: String) -> [String] {
        text.matches(of: /`(muster [^`]+)`/).map {
            $0.output.1.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }
    }

    /// Types a command in a shell. Requests are only tried, `wait` looks only once, and `log -f`
    /// is stopped when it has printed events.
    ///
    /// - Returns: what is wrong; nil if the program accepts the command.
    private func problem(typing line: String, _ scene: Scene) async throws -> String? {
        let command = Table.program.command(at: line.split(separator: " ")[1...1].map(String.init))
        let isRequest = command?.options.contains { $0.name == "dry-run" } ?? false
        let isWait = command?.name == "wait"
        let more = isRequest ? " --dry-run" : isWait ? " --timeout 1ms" : ""
        let script = #"muster() { exec "$0" "$@"; }; "# + line + more
        let run = try Running([], scene.muster, through: ["/bin/sh", "-c", script])
        if line.hasPrefix("muster log -f") {
            try await run.until("nodeStarted")
            run.signal(SIGKILL)
            try await run.end()
            return nil
        }
        let end = try await run.end()
        // `status` ends with 3 if there is a problem, and `wait` with 8 if its condition is not met.
        return [0, isWait ? 8 : 3].contains(end.status)
            ? nil : "\(end.status) \(end.out) \(end.err)"
    }

    @Test func `in a log with two clusters, every suggested command names its cluster`()
        async throws
    {
        try await Scene.withManager { scene in
            try await scene.publish([Scene.nodeUp(7, cluster: "other")])
            let report =
                #"{"cluster":"orders",\#(Scene.identity(2)),"groups":[],"problems":["#
                + #"{"code":"serverDown","text":"no etcd answers","advice":"start etcd"}]}"#
            try await scene.publish([Scene.event("groupObserved", report)])
            try await scene.muster(
                "configure", "--cluster", "orders", "--voters-min", "3", "--join", "propose",
                "--join-policy", "open")
            try await scene.publish([Scene.nodeUp(4)] + scene.beats)
            try await eventually("the other cluster and the problem are known") {
                let out = try await scene.muster("status").out
                return out.contains("other") && out.contains("no etcd answers")
                    && out.contains("proposed: ")
            }
            var seen: Set<String> = []
            for words in [
                ["status"], ["nodes"], ["why", "n1"], ["why", "n2"], ["node", "n2"], ["removals"],
                ["remove", "n2", "--dry-run"], ["demote", "n2", "--dry-run"],
                ["remove", "n2", "--no-wait"], ["add", "n9", "--dry-run"], ["node", "n9"],
                ["replace", "n2", "--dry-run"], ["log"], ["status", "-o", "wide"],
            ] {
                let named = words[0] == "status" ? [] : ["--cluster", "orders"]
                let run = try await scene.muster.run(words + named)
                seen.formUnion(suggested(run.out + "\n" + run.err))
            }
            #expect(seen.count > 5, "\(seen)")
            for line in seen.sorted() {
                let problem = try await problem(typing: line, scene)
                #expect(problem == nil, "\(line)")
            }
            // Some of that advice holds only while the node is up.
            let stop = try await scene.muster.run(
                ["publish", "node-stopping", "--cluster", "orders", "--node", "n2", "--store"]
                    + [Scene.stores[1]])
            for line in suggested(stop.err) {
                let problem = try await problem(typing: line, scene)
                #expect(problem == nil, "\(line)")
            }
        }
    }

    private static let sources = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .appendingPathComponent("../../Sources").standardizedFileURL

    /// The commands in the texts of a source file. `1` stands for parts that are known later.
    private static func commands(in text: String) -> [String] {
        if !text.contains("muster ") { return [] }
        let code = text.split(separator: "\n").filter {
            !$0.trimmingPrefix(while: \.isWhitespace).hasPrefix("//")
        }.joined(separator: "\n")
        let joined = code.replacing(#/"\s*\n\s*\+\s*"/#, with: "").replacing(#/\\\n\s*/#, with: "")
            .replacing(#/\\\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)/#, with: "1")
        return joined.matches(of: #/muster [a-z][^`"”\n]*/#).map { String($0.output) }
    }

    /// Why a person cannot type the command; nil if it is complete.
    private static func problem(_ line: String) -> String? {
        let words = Array(ShellWords.split(line).dropFirst())
        // Words after the name of the program may also belong to a sentence.
        guard let first = words.first, Table.program.command(at: [first]) != nil else { return nil }
        do throws(CommandError) {
            let parsed = try LineParser.parse(words, by: Table.program)
            let cluster = parsed.command?.options.first { $0.name == "cluster" }
            let needsCluster = cluster?.summary.contains("required") ?? false
            return needsCluster && parsed.given["cluster"] == nil ? "--cluster is missing" : nil
        } catch {
            return error.message.text
        }
    }

    @Test func `every command in a text of the program is complete`() throws {
        let files = FileManager.default.enumerator(
            at: Self.sources, includingPropertiesForKeys: nil)
        var count = 0
        while let file = files?.nextObject() as? URL {
            guard ["swift", "js"].contains(file.pathExtension) else { continue }
            for line in Self.commands(in: try String(contentsOf: file, encoding: .utf8)) {
                count += 1
                #expect(Self.problem(line) == nil, "\(file.lastPathComponent): \(line)")
            }
        }
        #expect(count > 30)
    }
}
