internal import MusterModel

/// One run of a hook during a check, with everything that is needed to repeat it.
package struct HookTrial: Sendable {
    /// The kind of command, or `observe`.
    package var hook: String
    package var program: String
    /// All environment variables, `NAME=VALUE`.
    package var variables: [String]
    /// The standard input; empty if there is none.
    package var input: String
    var end: HookRun.End
    /// The lines on standard output.
    var lines: [String]
    /// The end of its standard error.
    var errors: String
    var duration: Duration
    /// The time limit of the run.
    var limit: Duration

    /// The whole standard output.
    var output: String { lines.joined(separator: "\n") }

    /// What the exit code says about the effect.
    enum ExitMeaning: Hashable {
        case succeeded
        case failed(isRetryable: Bool)
        case unsupported
        case unknown
    }

    var verdict: ExitMeaning {
        switch end {
        case .exited(0): .succeeded
        case .exited(75): .failed(isRetryable: true)
        case .exited(78): .failed(isRetryable: false)
        case .exited(69): .unsupported
        case .exited, .signalled, .timedOut, .endless, .flooded, .abandoned, .notStarted: .unknown
        }
    }

    /// How the program ended and what it said, as a part of a sentence after its name.
    var sentence: String {
        let said = (errors.isEmpty ? lines.last ?? "" : errors).split(separator: "\n").last ?? ""
        let end = end.sentence(limit: limit, isCopy: hook == "syncGroup")
        return said.isEmpty ? end : "\(end): \(String(said).cut(toBytes: 300))"
    }
}

/// A result of a check of hooks.
package struct HookFinding: Sendable {
    /// The kind of command, or `observe`.
    package var hook: String
    package var verdict: Readiness
    package var sentence: String
    /// The run that shows it; nil if there was none.
    package var trial: HookTrial?

    /// The result for one hook.
    package enum Readiness: String, CaseIterable, Hashable, Sendable {
        /// The hook keeps its promises.
        case ready
        case broken
        /// There is no program for a command that the store needs.
        case missing
        case notChecked
    }
}
