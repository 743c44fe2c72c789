import Glibc
import MusterAgent
import MusterCommandLine
import MusterRuntime

/// Writes the files of a plan, and starts the agent. It starts and stops no server.
struct AgentInstaller {
    let plan: AgentPlan
    let call: Invocation

    /// Somebody may have edited a file, or set the agent up by hand.
    func checkThatNothingIsOverwritten() throws {
        for file in plan.files where LocalFile.exists(file.path) {
            if try call.context.read(file.path) == Array(file.text.utf8) { continue }
            throw CommandError(
                .conflict, "\(file.path) exists with other content; nothing was changed",
                advice: "compare it with the output of --dry-run, or replace it with --overwrite")
        }
    }

    /// The new settings come only from the server and the options, so an earlier option or edit gets lost.
    private func warnOfDroppedSettings() throws {
        let file = plan.settingsFile
        guard LocalFile.exists(file.path) else { return }
        let kept = Set(file.text.split(whereSeparator: \.isNewline))
        let earlier = String(decoding: try call.context.read(file.path), as: UTF8.self)
        // A value may be a secret.
        let names = earlier.split(whereSeparator: \.isNewline).filter { !kept.contains($0) }
            .compactMap { $0.prefixMatch(of: /([a-z-]+):/)?.1 }
        if names.isEmpty { return }
        call.context.note(
            "warning: these earlier settings are not kept: \(names.joined(separator: ", "))")
    }

    func describe() throws {
        try warnOfDroppedSettings()
        for file in plan.files { try show(file, "would write") }
        if let unit = plan.serverUnit { try call.output.print("would enable \(unit)") }
        try call.output.print("would start \(plan.agentUnit) as the user \(plan.account.name)")
    }

    func install() async throws {
        try warnOfDroppedSettings()
        // The agent's user has to enter the new folders.
        umask(0o022)
        if !LocalFile.exists(plan.folder) {
            if mkdir(plan.folder, 0o700) != 0 { throw LocalProblem.last(plan.folder) }
            try plan.account.own(plan.folder)
        }
        if let credential = plan.options["credential"] {
            if chmod(credential, 0o600) != 0 { throw LocalProblem.last(credential) }
            try plan.account.own(credential)
        }
        for file in plan.files {
            try call.context.write(file.text, to: file.path)
            if chmod(file.path, file.mode) != 0 { throw LocalProblem.last(file.path) }
            try show(file, "wrote")
        }
        if let unit = plan.serverUnit {
            try await systemctl("enable", unit)
            try call.output.print("enabled \(unit), which does nothing until Muster adds the node")
        }
        // Enabling a unit also makes systemd read all changed files.
        try await systemctl("enable", plan.agentUnit)
        try await systemctl("restart", plan.agentUnit)
        try call.output.print("started \(plan.agentUnit) as the user \(plan.account.name)")
    }

    private func show(_ file: AgentPlan.File, _ verb: String) throws {
        try call.output.print("\(verb) \(file.path)")
        guard file.path == plan.settingsFile.path else { return }
        for line in file.text.split(separator: "\n") { try call.output.print("  \(line)") }
    }

    private func systemctl(_ verb: String, _ unit: String) async throws {
        let process = try ChildProcess(
            ["/bin/systemctl", "--quiet", verb, unit + ".service"], environment: [],
            streams: ChildProcess.ownStreams, in: .session)
        guard await BlockingThread.run(process.waitForEnd) == .exited(0) else {
            throw CommandError(
                .failed, "`systemctl \(verb) \(unit)` has failed",
                advice: "read `journalctl -u \(unit)`, remove the cause, and run the command again")
        }
    }
}
