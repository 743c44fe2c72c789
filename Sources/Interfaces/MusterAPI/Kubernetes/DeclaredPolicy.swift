import MusterCommandLine
import MusterModel
import MusterRuntime

/// The policy of `--gate-policy`. Users write it as options of `configure`, so that command checks
/// and applies it.
struct DeclaredPolicy: Sendable {
    enum Outcome {
        case applied
        case unanswered(String)
        case refused(String)
    }

    let options: [CommandInput.Option]
    let program: Program

    func apply(to cluster: GuardedCluster, because reason: String) async throws -> Outcome {
        let ofGate: [CommandInput.Option] = [
            .init("cluster", cluster.id.text), .init("as", GuardedCluster.principal.text),
            .init("reason", reason),
            .init("timeout", "\(GuardedCluster.outcomeLimit.milliseconds)ms"),
        ]
        do {
            let input = CommandInput("configure", options: options + ofGate)
            let (code, results) = try await cluster.log.results(of: input, by: program)
            if code == .ok { return .applied }
            let sentence = (results.first?["sentence"]).word
            return code == .timedOut ? .unanswered(sentence) : .refused(sentence)
        } catch let error as CommandError where error.exitCode == .usage {
            return .refused(error.message.text)
        }
    }
}
