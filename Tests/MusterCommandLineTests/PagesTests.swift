import Foundation
import MusterCommandLine
import MusterTableChecks
import MusterTools
import Testing

import enum MusterModel.ShellWords

struct PagesTests {
    private func output(_ line: String) async -> String {
        let process = TestProcess()
        let code = await process.run(line)
        #expect(code == .ok, "\(process.error)")
        return process.output
    }

    private static func isInstalled(_ program: String) -> Bool {
        FileManager.default.isExecutableFile(atPath: "/usr/bin/" + program)
    }

    /// Runs a program with this input.
    private func run(_ program: String, _ arguments: [String], _ input: String) throws
        -> (code: Int32, output: String)
    {
        let tool = try Tool([program] + arguments, input: Data(input.utf8))
        return (tool.wait().status, tool.out + tool.err)
    }

    @Test func `the help of a command begins with examples, and has options and exit codes`()
        async throws
    {
        let page = await output("nodes --help")
        let examples = try #require(page.firstRange(of: "Examples:"))
        let usage = try #require(page.firstRange(of: "Usage: fleet nodes [options]"))
        #expect(examples.lowerBound < usage.lowerBound)
        for text in [
            "fleet nodes --state up  those that are up", "-n, --limit COUNT", "-a, --all",
            "(up, down)", "(FLEET_VERBOSE)", "5  no cluster", "fleet nodes -o help",
        ] {
            #expect(page.contains(text), "\(text)")
        }
        let command = try #require(Program.sample.command(at: ["nodes"]))
        for option in command.options { #expect(page.contains("--" + option.name)) }
        #expect(page.split(separator: "\n").allSatisfy { $0.count <= 100 })
    }

    @Test func `the help of the program lists every command`() async {
        let page = await output("help")
        for command in Program.sample.commands {
            #expect(page.contains("  " + command.name + " "))
            #expect(page.contains(command.summary))
        }
        let group = await output("help quarantine")
        #expect(group.contains("list  list it"))
    }

    @Test func `help suggests a command for a misspelled one`() async {
        let process = TestProcess()
        #expect(await process.run("help nodse") == .usage)
        #expect(process.error.contains("did you mean \"fleet nodes\"?"))
    }

    @Test func `-o help prints the shape of the JSON output`() async {
        let page = await output("nodes -o help")
        #expect(page.contains(#""state": "up"|"down","#))
        #expect(page.contains("(if any)"))
        #expect(page.contains("-o jsonl prints each of \"nodes\""))
    }

    @Test func `a shape is converted to a JSON Schema`() throws {
        let shape: ResultShape = .object([
            .init("id", .id, "an offset"),
            .init("tags", .array(.word(["a", "b"])), "marks", isOptional: true),
        ])
        let expected: ResultValue = .object([
            "type": .text("object"),
            "properties": .object([
                "id": .object([
                    "description": .text("an offset"), "type": .text("string"),
                    "pattern": .text("^-?[0-9]+$"),
                ]),
                "tags": .object([
                    "description": .text("marks"), "type": .text("array"),
                    "items": .object(["type": .text("string"), "enum": .texts(["a", "b"])]),
                ]),
            ]),
            "required": .texts(["id"]), "additionalProperties": .flag(false),
        ])
        #expect(shape.schema == expected)
    }

    @Test(.enabled(if: isInstalled("groff"), "needs groff"))
    func `every command has a manual page, which groff reads without warnings`() async throws {
        let process = TestProcess()
        #expect(await process.run("man out/man1") == .ok)
        let names = process.written.keys.sorted()
        #expect(names.contains("out/man1/fleet.1"))
        #expect(names.contains("out/man1/fleet.yaml.5"))
        #expect(names.contains("out/man1/fleet-quarantine-show.1"))
        #expect(names.count == Program.sample.leaves.count + 2)
        for (_, text) in process.written.sorted(by: { $0.key < $1.key }) {
            #expect(try run("groff", ["-ww", "-man", "-Tutf8", "-z"], text).output == "")
        }
    }

    @Test func `the reference lists every command, option and setting`() async {
        let page = await output("reference")
        for (path, command) in Program.sample.leaves {
            #expect(page.contains("### `fleet " + path.joined(separator: " ") + "`"))
            for option in command.options { #expect(page.contains("--" + option.name)) }
        }
        for setting in Program.sample.settings { #expect(page.contains("| `\(setting.name)` |")) }
    }

    @Test(arguments: [
        (
            "fleet ''",
            "nodes tail echo quarantine help options config completion man reference version"
        ),
        ("fleet no", "nodes"), ("fleet quarantine ''", "list show"),
        ("fleet nodes --st", "--state"), ("fleet nodes --state ''", "up down"),
        ("fleet nodes --state = d", "down"),
        ("fleet -o ''", "table wide json jsonl yaml csv name help"),
        ("fleet -o json nodes --lim", "--limit"), ("fleet completion ''", "bash zsh fish"),
        ("fleet completion bash ''", ""), ("fleet echo --tag nodes ''", "n1 n-22"),
        ("fleet echo n1 -- --st", ""), ("fleet echo n", "n1 n-22"),
        ("fleet nodes --state=d", "--state=down"),
    ])
    func `bash completes commands, options and values`(line: String, expected: String) async throws
    {
        let script = await output("completion bash")
        let words = ShellWords.split(line).map { "'" + $0 + "'" }
        let reply = await output("__complete " + words.dropFirst().joined(separator: " "))
        let driver = """
            timeout() { cat <<'END'
            \(reply)END
            }
            \(script)
            COMP_WORDS=(\(words.joined(separator: " ")))
            COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            _fleet
            echo "${COMPREPLY[*]}"
            """
        let result = try run("bash", ["-s"], driver)
        #expect(result.output == expected + "\n")
    }

    @Test func `bash quotes a completed word with a space`() async throws {
        let driver = """
            timeout() { printf 'words\\nn-2 x\\t\\n'; }
            \(await output("completion bash"))
            COMP_WORDS=(fleet echo n)
            COMP_CWORD=2
            _fleet
            echo "${COMPREPLY[*]}"
            """
        #expect(try run("bash", ["-s"], driver).output == "n-2\\ x\n")
    }

    @Test(arguments: ["bash", "zsh", "fish"].filter(isInstalled))
    func `the completion script has no syntax errors`(shell: String) async throws {
        let script = await output("completion " + shell)
        #expect(script.contains("fleet __complete"))
        let result = try run(shell, ["-n"], script)
        #expect(result.code == 0, "\(result.output)")
    }

    @Test(.enabled(if: isInstalled("shellcheck"), "needs shellcheck"))
    func `shellcheck accepts the completion script for bash`() async throws {
        let script = await output("completion bash")
        #expect(try run("shellcheck", ["-s", "bash", "-"], script).output == "")
    }
}
