import Glibc
import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterSimulation
import MusterWire

/// The simulator, a tool for Muster's developers. `scripts/simulate` builds and starts it.
@main
struct Simulator {
    static func main() async {
        let program = Program(
            "muster-simulate", "tests Muster in a simulated environment", version: Release.version,
            sections: [.init("Run", [SimulateCommand.command(run: simulate)])])
        exit(await program.run(.live()).rawValue)
    }

    @Sendable private static func simulate(_ call: Invocation) async throws -> ExitCode {
        let run = SimulationRun(call)
        let found = try await run.run()
        let view = SimulationView(
            summary: found.summary,
            kinds: [
                "calm", "rough", "placed", "bad-nodes", "weak", "stops", "copies", "disks", "liars",
                "lists",
            ]
            .filter {
                call.flag($0)
            },
            elapsed: run.elapsed, commit: call.text("commit") ?? "unknown",
            stories: found.stories)
        try call.show(view.value)
        if found.summary.failed > 0 { return .failed }
        guard let signal = found.signal else { return .ok }
        return ExitCode(rawValue: signal.exitCode) ?? .terminated
    }
}
