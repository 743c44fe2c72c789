import Foundation
import Testing

/// Runs the samples of docs/guides/follow.md that need no Kafka.
@Suite(.timeLimit(.minutes(30)))
struct ReactingGuideTests {
    /// The first sample in this language, or the example that the guide links.
    private func block(_ language: String) throws -> String {
        let root = URL(filePath: #filePath).deletingLastPathComponent()
            .deletingLastPathComponent().deletingLastPathComponent()
        if language == "go" {
            let example = root.appending(path: "examples/reacting/react.go")
            return try String(contentsOf: example, encoding: .utf8)
        }
        let guide = try String(
            contentsOf: root.appending(path: "docs/guides/follow.md"), encoding: .utf8)
        let heading = try #require(guide.range(of: "\n## React in a program\n"))
        let section = guide[heading.upperBound...]
        let start = try #require(section.range(of: "\n```\(language)\n"))
        let rest = guide[start.upperBound...]
        return String(rest[..<(try #require(rest.range(of: "```\n")).lowerBound)])
    }

    /// The samples whose interpreter or compiler is installed.
    private static let samples = [
        ("sh", "/bin/sh", ["react.sh"]), ("python", "/usr/bin/python3", ["react.python"]),
        ("go", "/usr/bin/go", ["run", "react.go"]),
    ].filter { FileManager.default.isExecutableFile(atPath: $0.1) }

    @Test(arguments: samples)
    func `the sample prints the change of a node`(
        language: String, program: String, words: [String]
    ) async throws {
        let text = try block(language)
        try await Scene.withManager { scene in
            try scene.write(text, to: "react.\(language)")
            let path = Muster.executable.deletingLastPathComponent().path()
            let run = try Running(
                [], scene.muster,
                environment: [
                    "PATH": "\(path):/usr/bin:/bin", "MUSTER_CLUSTER": "orders",
                    "GOFLAGS": "-mod=mod", "GOCACHE": scene.folder.path() + "/go",
                    "GO111MODULE": "off", "PYTHONUNBUFFERED": "1",
                ],
                through: ["/bin/sh", "-c", "exec \(program) \(words.joined(separator: " "))", "sh"])
            // The sample receives only the changes after this message.
            try await run.until("read just now")
            try await scene.publish([Scene.nodeUp(4)])
            try await run.until("n4 is now known")
            // Also ends the processes that the sample has started.
            run.signalGroup(SIGKILL)
            _ = try await run.end()
        }
    }
}
