import Glibc
import MusterCommandLine
import MusterDemoCommand
import MusterModel
import MusterWire

/// The demonstrations with real servers. `muster demo` starts this program.
@main
struct DemoProgram {
    static func main() async {
        // Messages name the program that the user has started.
        let program = Program(
            "muster", "demonstrates Muster with real servers", version: Release.version,
            options: [DemoCommand.program],
            sections: [.init("Run", [DemoCommand.command(play: play)])])
        var context = ProcessContext.live()
        context.readsConfigurationFiles = false
        exit(await program.run(context).rawValue)
    }

    @Sendable private static func play(
        _ engine: DemoCommand.Engine, _ call: Invocation
    ) async throws -> ExitCode {
        try await StoryStage.run {
            switch engine {
            case .etcd: try await Demonstrations.etcd(call)
            case .kafka: try await Demonstrations.kafka(call)
            case .rabbitmq: try await Demonstrations.rabbitmq(call)
            }
        }
    }
}
