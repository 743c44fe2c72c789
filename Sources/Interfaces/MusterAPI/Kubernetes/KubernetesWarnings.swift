package import MusterRuntime
import Synchronization

/// What goes wrong in the work for Kubernetes. Each warning is logged once, and `muster status` shows those of a manager.
package final class KubernetesWarnings: Sendable {
    enum Subject: String, CaseIterable {
        case size, budget, pods, secrets
    }

    private let logger: Logger
    private let present = Mutex<[Subject: String]>([:])

    package init(_ logger: Logger) { self.logger = logger }

    /// The present warnings.
    package var sentences: [String] {
        present.withLock { present in Subject.allCases.compactMap { present[$0] } }
    }

    /// - Parameter sentence: nil ends the warning.
    func set(_ subject: Subject, to sentence: String?) {
        let isNews = present.withLock { present in
            // Ages in a sentence change with every round.
            let isNews =
                sentence?.filter { !$0.isNumber } != present[subject]?.filter { !$0.isNumber }
            present[subject] = sentence
            return isNews
        }
        if isNews, let sentence { logger.warning("\(sentence)") }
    }

    /// Does the work, and warns for as long as it fails.
    func watch(
        _ subject: Subject, _ failure: String, isolation: isolated (any Actor)? = #isolation,
        _ work: () async throws -> Void
    ) async {
        do {
            try await work()
            set(subject, to: nil)
        } catch {
            set(subject, to: "\(failure): \(ErrorSentence.of(error))")
        }
    }

    /// A service that repeats such work.
    func service(
        _ subject: Subject, _ failure: String, every pause: Duration,
        _ work: @escaping @Sendable () async throws -> Void
    ) -> Service {
        Service(subject.rawValue) { [self] in
            // Only a cancellation ends the pause early.
            while (try? await Task.sleep(for: pause)) != nil { await watch(subject, failure, work) }
        }
    }
}
