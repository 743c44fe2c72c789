import MusterCommandLine
import MusterJournal
import MusterModel
import MusterReading
import MusterRuntime

/// Sends requests about one cluster in the name of Kubernetes, by the commands that people use.
struct ClusterCommands: Sendable {
    let id: ClusterID
    let program: Program
    let log: SharedLog
    let now: @Sendable () -> Timestamp

    /// The name in which it asks.
    static let principal = "kubernetes"

    /// How a command has ended.
    struct Outcome {
        let code: ExitCode
        let sentence: String

        /// Nil if it is done.
        var refusal: String? { code == .ok ? nil : sentence }
    }

    /// Nil if the log does not know the cluster.
    func state() async throws -> ClusterState? { try await log.projection().reader.state(of: id) }

    /// It waits for a few seconds, because an admission review has at most thirty.
    func run(_ words: [String], _ node: String? = nil, because reason: String) async throws
        -> Outcome
    {
        let common = [
            "--cluster=\(id)", "--as=\(Self.principal)", "--reason=\(reason)", "--timeout=8s",
        ]
        let call = APICall(words: words + common + (node.map { ["--", $0] } ?? []))
        let (code, results) = try await call.results(by: program, on: log)
        guard case .text(let sentence)? = results.first?["sentence"] else {
            return Outcome(code: .failed, sentence: "the command has no result")
        }
        return Outcome(code: code, sentence: sentence)
    }

    /// The refusal of a stop because of an error.
    static func doubt(_ error: any Error) -> String {
        "Muster cannot tell whether the pod may stop: \(sentence(error))"
    }

    static func sentence(_ error: any Error) -> String {
        (CommandError.of(error) as? CommandError)?.message.text ?? "\(error)"
    }
}
