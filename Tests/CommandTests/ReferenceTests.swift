import Foundation
import MusterCommandLine
import MusterTableChecks
import MusterWire
import Testing
import muster

/// The command table, and the texts that are generated from it.
@Suite(.timeLimit(.minutes(30)))
struct ReferenceTests {
    @Test func `the command table is consistent`() {
        #expect(Table.program.problems().isEmpty, "\(Table.program.problems())")
    }

    @Test(arguments: [
        ("main", "docs/reference/commands.md"), ("appendix", "docs/raft/reference/commands.md"),
    ])
    func `a page of commands is the output of muster reference`(book: String, page: String)
        async throws
    {
        let file = URL(filePath: #filePath).appending(path: "../../../" + page).standardized
        let written = try String(contentsOf: file, encoding: .utf8)
        try await Scene.with { scene in
            let printed = try await scene.muster("reference", "--book", book).out
            #expect(
                printed == written,
                "update the file: .build/debug/muster reference --book \(book) > \(page)")
        }
    }

    @Test func `the two books have every command, option and example`() async throws {
        try await Scene.with { scene in
            let main = try await scene.muster("reference", "--book", "main").out
            let appendix = try await scene.muster("reference", "--book", "appendix").out
            let entries = (main + appendix).components(separatedBy: "\n##")
            for (path, command) in Table.program.leaves {
                let heading = "# `muster \(path.joined(separator: " "))`\n"
                let text = entries.filter { $0.hasPrefix(heading) }.joined()
                let wanted = command.options.map { "--" + $0.name } + command.examples.map(\.line)
                #expect(!text.isEmpty && wanted.allSatisfy { text.contains($0) }, "\(path)")
            }
        }
    }

    @Test func `every command has help, and misspelled words get a suggestion`() async throws {
        try await Scene.with { scene in
            for (path, command) in Table.program.leaves {
                let help = await scene.muster.runInProcess(["help"] + path)
                #expect(help.status == 0)
                #expect(help.out.contains(command.summary), "\(path)")
                let same = await scene.muster.runInProcess(path + ["--help"])
                #expect(same.out == help.out, "\(path)")
            }
            let wrong = try await scene.muster("replya")
            #expect(wrong.status == 64)
            #expect(wrong.err.contains("did you mean \"muster replay\""), "\(wrong.err)")
            let option = try await scene.muster("nodes", "--statsu", "up")
            #expect(option.status == 64 && option.err.contains("--status"), "\(option.err)")
            let value = try await scene.muster("nodes", "--status", "upp")
            #expect(value.status == 64 && value.err.contains("\"up\""), "\(value.err)")
        }
    }

    @Test(arguments: [[], ["agent"], ["configure"]])
    func `a long help lists the ten most used entries first`(path: [String]) async throws {
        let names = Table.program.command(at: path)?.mostUsed ?? Table.program.mostUsed
        #expect(names.count == 10)
        try await Scene.with { scene in
            let parts = await scene.muster.runInProcess(["help"] + path).out.split(
                separator: "\n\n")
            let first = try #require(
                parts.first { $0.contains(":\n") && !$0.hasPrefix("Examples") })
            #expect(first.hasPrefix("Most used"))
            for name in names {
                #expect(first.contains(path.isEmpty ? "\n  \(name) " : " --\(name) "))
            }
        }
    }

    @Test func `version, options, completion and man produce their output`() async throws {
        try await Scene.with { scene in
            #expect(
                try await scene.muster("version").out.hasPrefix(
                    "muster \(Release.version)\n\nlibrdkafka 2."))
            #expect(try await scene.muster("--version").out == "muster \(Release.version)\n")
            #expect(try await scene.muster("options").out.contains("--output"))
            for shell in ["bash", "zsh", "fish"] {
                let run = try await scene.muster("completion", shell)
                #expect(run.status == 0 && run.out.contains("muster __complete"), "\(shell)")
            }
            #expect(try await scene.muster("man", "pages").status == 0)
            let pages = try FileManager.default.contentsOfDirectory(
                atPath: scene.folder.appending(path: "pages").path())
            #expect(pages.contains("muster.1") && pages.count > Table.program.leaves.count)
        }
    }

    @Test func `options override variables, and variables override the configuration file`()
        async throws
    {
        try await Scene.with { scene in
            try scene.write("log: sqlite:file.db\ncluster: from-file\n", to: "muster.yaml")
            let path = scene.folder.appending(path: "muster.yaml").path()
            func origin(_ words: [String], _ environment: [String: String]) async throws -> String {
                try await scene.muster.run(
                    ["config", "show", "--origin", "--config", path] + words,
                    environment: environment
                ).out
            }
            let file = try await origin([], [:])
            #expect(file.contains("sqlite:file.db") && file.contains("from-file"), "\(file)")
            let variable = try await origin([], ["MUSTER_LOG": "sqlite:env.db"])
            #expect(variable.contains("sqlite:env.db") && variable.contains("MUSTER_LOG"))
            #expect(variable.contains("from-file"), "the other key still comes from the file")
            let option = try await origin(
                ["--log", "sqlite:option.db"], ["MUSTER_LOG": "sqlite:env.db"])
            #expect(option.contains("sqlite:option.db") && !option.contains("env.db"))
            let check = try await scene.muster("config", "check", "--config", path)
            #expect(check.status == 0, "\(check.err)")
            try scene.write("lgo: sqlite:file.db\n", to: "muster.yaml")
            let wrong = try await scene.muster("config", "check", "--config", path)
            #expect(wrong.status == 64 && wrong.err.contains("log"), "\(wrong.err)")
        }
    }
}
