import Foundation
import MusterAgent
import MusterModel
import MusterTesting
import Synchronization
import Testing

/// Programs that cannot be hooks. An agent and `muster agent --check` name the cause.
// The tests run one after another, as in `HookTests`.
@Suite(.timeLimit(.minutes(30)), .serialized)
struct BadHookTests {
    /// A program `observe` and a part of the sentence about it.
    struct Case: CustomStringConvertible, Sendable {
        var description: String
        var text: String
        var cause: String
        var mode = 0o755
        var owner: Int?
    }

    static let cases = [
        Case(description: "prints nothing", text: "#!/bin/sh\n", cause: "prints nothing"),
        Case(
            description: "hangs", text: "#!/bin/sh\nexec sleep 600\n",
            cause: "had not finished after"
        ),
        Case(
            description: "prints megabytes", text: "#!/bin/sh\nexec yes 'some words'\n",
            cause: "wrote too much"),
        Case(
            description: "has Windows line ends", text: "#!/bin/sh\r\necho '{\"blank\":true}'\r\n",
            cause: "has Windows line ends"),
        Case(
            description: "has a byte order mark",
            text: "\u{FEFF}#!/bin/sh\necho '{\"blank\":true}'\n",
            cause: "byte order mark"),
        Case(
            description: "has no interpreter", text: "#!/no/such/python\n",
            cause: "/no/such/python, which does not exist"),
        Case(
            description: "is no script", text: "echo '{\"blank\":true}'\n", cause: "begins with #!"),
        Case(description: "is empty", text: "", cause: "it is empty"),
        Case(
            description: "is not executable", text: "#!/bin/sh\n", cause: "is not executable",
            mode: 0o644),
        Case(
            description: "belongs to another user", text: "#!/bin/sh\n",
            cause: "belongs to the user 12345", owner: 12345),
        Case(
            description: "fails", text: "#!/bin/sh\necho 'no server' >&2\nexit 3\n",
            cause: "ended with 3: no server"),
        Case(
            description: "prints a wrong member",
            text: "#!/bin/sh\necho '{\"blank\":\"no\"}'\n", cause: #""blank":false"#),
    ]

    // Only root can give a file away.
    @Test(arguments: cases.filter { $0.owner == nil || geteuid() == 0 })
    func `the agent and the check name the cause`(_ bad: Case) async throws {
        try await TemporaryFolder.with { folder in
            try folder.write(bad.text.utf8, to: "observe")
            try folder.setMode(bad.mode, of: "observe")
            if let owner = bad.owner {
                try FileManager.default.setAttributes(
                    [.ownerAccountID: owner], ofItemAtPath: folder.file("observe"))
            }
            let hooks = try HookFolder(folder.path)
            // Long enough for a program that ends, on any machine.
            let limit: Duration = bad.description == "hangs" ? .seconds(2) : .patience
            do {
                _ = try await HookExecutor(folder: hooks, data: folder.path, timeMax: limit)
                    .observe()
                Issue.record("the agent accepts it")
            } catch {
                #expect("\(error)".contains(bad.cause), "\(error)")
            }
            let data = folder.file("data")
            try FileManager.default.createDirectory(
                atPath: data, withIntermediateDirectories: false)
            var check = try HookCheck(hooks: hooks, folder: data, limit: limit)
            await check.run()
            #expect(!check.isReady)
            let finding = check.findings.first { $0.hook == "observe" }
            #expect(finding?.sentence.contains(bad.cause) ?? false, "\(check.findings)")
            #expect(finding?.sentence.contains("\n") == false)
        }
    }

    @Test func `without hooks, the check says what is missing and does not call them ready`()
        async throws
    {
        try await TemporaryFolder.with { folder in
            let hooks = try HookFolder(folder.path)
            var check = try HookCheck(hooks: hooks, folder: folder.path, limit: .patience)
            await check.run()
            #expect(check.findings.first?.verdict == .missing)
            #expect(!check.isReady)
        }
    }

    @Test func `the check names members of an observation that have no effect`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "observe",
                #"echo '{"blank":true,"warning":["old"],"groups":[{"group":"g1","state":"leader","#
                    + #""term":"1","veiw":{}}],"alarms":[],"serverName":"check-2","unreached":[]}'"#
            )
            let told = Mutex<[String]>([])
            var check = try HookCheck(
                hooks: HookFolder(folder.path), folder: folder.path, limit: .patience
            ) { line in told.withLock { $0.append(line) } }
            await check.run()
            let lines = told.withLock { $0 }
            #expect(
                lines.count { $0.contains(#""warning" in /; known are blank"#) } == 1, "\(lines)")
            #expect(lines.count { $0.contains(#""veiw" in /groups/0"#) } == 1, "\(lines)")
            #expect(lines.count { $0.contains("has no effect") } == 2, "\(lines)")
        }
    }

    @Test func `hooks that use a server of their own are not run against it`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "observe", #"echo '{"blank":false,"list":[{"group":"g1"}],"groups":[]}'"#)
            try folder.program("default", "touch \(folder.file("ran"))")
            let data = folder.file("data")
            try FileManager.default.createDirectory(
                atPath: data, withIntermediateDirectories: false)
            var check = try HookCheck(
                hooks: HookFolder(folder.path), folder: data, limit: .patience)
            await check.run()
            #expect(!check.isReady)
            #expect(!FileManager.default.fileExists(atPath: folder.file("ran")))
        }
    }
}
