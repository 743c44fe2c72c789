import MusterAgent
import MusterCommandLine
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews
import Synchronization

/// `muster agent --check`: tries hooks without a log and without a cluster.
enum AgentCheck {
    static let check = CommandOption(
        flag: "check",
        summary: "only check the programs of --hooks, with a group of new nodes on this "
            + "machine, and without a log")
    static let changeRunning = CommandOption(
        flag: "change-running",
        summary: "with --check: use the running server of --node, --data and --address as the "
            + "first node; a second node joins its group and leaves it again")

    private static let sizes = [
        CommandOption(
            "founders", value: "NUMBER", .natural,
            "with --check: how many nodes start the group, at most 7", default: "1"),
        CommandOption(
            "ports", value: "NUMBER", .natural,
            "with --check: how many free ports in a row a server needs, at most 100", default: "4"),
    ]

    /// The command `agent` with the options of the check.
    static let command: Command = {
        let agent = AgentCommand.command
        return Command(
            agent.name, agent.summary,
            discussion: agent.discussion + """


                With --check, the command needs no log. It runs the programs of --hooks for a new \
                group on this machine, repeats and interrupts them, and reports which promises of \
                hooks they break.
                """,
            examples: agent.examples + [
                .init("agent --check --hooks /etc/muster/hooks", "check the programs for commands")
            ],
            options: agent.options + [check, changeRunning] + sizes + EtcdErrands.options,
            exitCodes: agent.exitCodes + [.unhealthy],
            result: .page(CheckReport.self, rows: "findings", name: "hook")
        ) { call in
            if call.flag(check.name) { return try await run(call) }
            if let code = try await EtcdErrands.run(call) { return code }
            return try await agent.run?(call) ?? .ok
        }.with(mostUsed: [
            "cluster", "node", "data", "hooks", "etcd", "etcd-peer", "rabbitmq", "kafka-controller",
            "zone", "check",
        ])
    }()

    private static func run(_ call: Invocation) async throws -> ExitCode {
        guard let path = call.text("hooks") else {
            throw CommandError.usage(
                "--hooks is missing", advice: "name the folder with the programs to check")
        }
        // Their agents observe and change the members themselves.
        let engine = ["etcd", "rabbitmq", "kafka-controller"].first { call.text($0) != nil }
        if let engine {
            throw CommandError.usage(
                "--check tests the programs of your own engine, not those beside --\(engine)")
        }
        if !call.flag(changeRunning.name),
            let unused = ["node", "data", "address"].first(where: { call.text($0) != nil })
        {
            call.output.note(
                "the check has nodes of its own; it uses --\(unused) only with --change-running")
        }
        let report = Mutex<CheckReport?>(nil)
        let service = Service("check") {
            let result = try await check(path, call)
            report.withLock { $0 = result }
        }
        let cause: StopCause
        do {
            cause = try await ServiceRun(
                [service], signals: StopSignal.allCases, logger: call.logger
            ).run()
        } catch let failure as ServiceFailure {
            throw failure.error
        }
        guard let report = report.withLock({ $0 }) else {
            guard case .signal(let signal) = cause else { return .failed }
            return ExitCode(rawValue: signal.exitCode) ?? .terminated
        }
        try call.show(report)
        return report.isReady ? .ok : .unhealthy
    }

    private static func check(_ path: String, _ call: Invocation) async throws -> CheckReport {
        let (founders, ports) = (
            Int(clamping: call.number("founders") ?? 1), Int(clamping: call.number("ports") ?? 4)
        )
        guard 1...7 ~= founders, 1...100 ~= ports else {
            throw CommandError.usage(
                "--founders needs a number from 1 to 7, and --ports one from 1 to 100")
        }
        do throws(LocalProblem) {
            let hooks = try HookFolder(path)
            let folder = try CheckFolder(in: call.context.environment["TMPDIR"] ?? "/tmp")
            var check = try HookCheck(
                hooks: hooks, folder: folder.path,
                limit: call.duration("hook-limit") ?? .seconds(60), running: try running(call),
                founders: founders, ports: ports
            ) { call.output.note("\($0)") }
            await check.run()
            // What the servers have written may explain a finding.
            if check.isReady { try folder.remove() }
            return CheckReport(
                findings: check.findings, isReady: check.isReady, guarantees: check.guarantees,
                unchecked: check.unchecked,
                folder: check.isReady ? nil : folder.path)
        } catch {
            throw CommandError(error, "the hooks cannot be checked")
        }
    }

    /// The node whose server runs already; nil to start a new group.
    private static func running(_ call: Invocation) throws(LocalProblem) -> CheckedNode? {
        guard call.flag(changeRunning.name) else { return nil }
        guard let name = call.text("node").flatMap({ try? NodeID($0) }),
            let data = call.text("data"), let address = call.text("address")
        else {
            throw LocalProblem("--change-running needs --node, --data and --address", .name)
        }
        return CheckedNode(name: name, address: address, data: data)
    }
}

/// The result of a check of hooks.
private struct CheckReport: ResultObject {
    let findings: [HookFinding]
    let isReady: Bool
    let guarantees: String?
    let unchecked: [String]
    /// The data of the nodes; nil if it was deleted.
    let folder: String?

    static let form = ResultForm<CheckReport>([
        .init("isReady", "whether all hooks keep their promises", .hidden) { $0.isReady },
        .init("findings", "the results, by hook", .table(nil)) { $0.findings },
        .init("guarantees", "what the evidence of this engine is worth; absent without a view") {
            $0.guarantees
        },
        .init("unchecked", "the values of observe that were not put to a test", .lines) {
            $0.unchecked
        },
        .init("repeat", "how to run the hooks again that broke a promise", .lines) { $0.inputs },
        .init("folder", "the data of the nodes; absent if it was deleted, because all is well") {
            $0.folder
        },
    ])

    /// A heading and a command for each finding.
    private var inputs: [String] {
        findings.flatMap { finding in
            finding.trial.map { ["", "\(finding.hook), by hand:", $0.line] } ?? []
        }
    }
}

extension HookFinding: ResultObject {
    static let form = ResultForm<HookFinding>([
        .init("hook", "the kind of command, or observe") { $0.hook },
        .init(
            "verdict", "the result",
            tones: ["ready": .good, "broken": .bad, "missing": .bad, "notChecked": .warning]
        ) { $0.verdict },
        .init("sentence", "what is wrong, or why it was not checked", title: "details") {
            $0.sentence
        },
        .init("input", "a command that runs the hook again with the same input", .hidden) {
            $0.trial?.line
        },
    ])
}

extension HookFinding.Readiness: ResultConvertible {}

extension HookTrial {
    /// A shell command that runs the hook with the same environment and input.
    fileprivate var line: String {
        let words = ["env", "-i"] + variables + [program]
        let command = words.map(ShellWords.quoted).joined(separator: " ")
        if input.isEmpty { return command }
        let text = input.split(separator: "\n").joined()
        // With a real line break, because the output for people shows it as \n, but doubles a
        // backslash.
        return "printf '%s\n' \(ShellWords.quoted(text)) | \(command)"
    }
}
