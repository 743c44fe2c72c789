import MusterAgent
import MusterDisk
package import MusterMember
package import MusterRuntime
import MusterValues

/// Brings one list after another to a file and a command. It does nothing twice that has worked.
///
/// ```
/// list ──► empty? ──► same bytes? ──► validate ──► rename ──► then
/// ```
package struct Delivery: Sendable {
    /// Where a list goes.
    package struct Settings: Sendable {
        package var format: ListFormat
        package var file: String?
        /// Commands for the shell.
        package var validate: String?
        package var then: String?
        package var commandLimit = Duration.seconds(30)
        package var allowsEmpty = false
        /// The variables of the commands.
        package var environment: [String: String] = [:]

        package init(_ format: ListFormat) { self.format = format }
    }

    /// What has become of a list.
    package struct Outcome: Sendable {
        /// Sentences about what is so until the next list.
        package var conditions: [EscapedText] = []
        /// Whether the file stays as it is, because the list is empty.
        package var isWithheld = false
        /// Why it has to be delivered again; nil if it need not.
        package var failure: EscapedText?

        package init(conditions: [EscapedText] = []) { self.conditions = conditions }
    }

    private let settings: Settings
    /// Whether the command has yet to run for what the file has.
    private var isCommandDue = true
    /// Without a file: the members that the command has got.
    private var told: [Endpoints.Endpoint]?

    package init(_ settings: Settings) { self.settings = settings }

    /// Returns when the commands have ended. After a failure, call it again with this list or a newer one.
    package mutating func deliver(_ list: Endpoints) async -> Outcome {
        var outcome = Outcome()
        if let path = settings.file {
            await write(list, to: ListFile(path: path), &outcome)
        } else if !list.isKnown {
            return outcome
        } else if list.members != told {
            (told, isCommandDue) = (list.members, true)
        }
        guard isCommandDue, let then = settings.then else { return outcome }
        // Without a file, there is nothing that the command could load.
        if let path = settings.file, !LocalFile.exists(path) { return outcome }
        if let failure = await run(then, file: settings.file, list) {
            outcome.failure = outcome.failure ?? "the command of --then \(failure)"
        } else {
            isCommandDue = false
        }
        return outcome
    }

    private mutating func write(_ list: Endpoints, to file: ListFile, _ outcome: inout Outcome)
        async
    {
        let rendered = settings.format.render(list)
        let bytes = Array(rendered.text.utf8)
        outcome.conditions = rendered.omissions
        do throws(LocalProblem) {
            if rendered.count == 0, !settings.allowsEmpty || !list.isKnown {
                outcome.isWithheld = true
                guard list.isKnown else { return }
                return outcome.conditions.append(
                    "the list is empty, so \(file.path) is not written; --allow-empty would write it"
                )
            }
            if try await BlockingThread.run(file.content) == bytes { return }
            let draft = try await BlockingThread.run { () throws(LocalProblem) in
                try file.draft(bytes)
            }
            defer { draft.discard() }
            if let validate = settings.validate,
                let failure = await run(validate, file: draft.path, list)
            {
                outcome.failure =
                    "\(file.path) stays as it is, because the command of --validate \(failure)"
                return
            }
            try draft.commit()
            isCommandDue = true
        } catch {
            outcome.failure = "\(file.path) cannot be replaced: \(error.description)"
        }
    }

    /// No text of a node is a part of the command or of its variables.
    ///
    /// - Returns: how it has failed, as the end of a sentence; nil if it has not.
    private func run(_ command: String, file: String?, _ list: Endpoints) async -> EscapedText? {
        var variables = settings.environment
        (variables["MUSTER_LIST_FILE"], variables["MUSTER_LIST_VERSION"]) = (
            file, "\(list.version)"
        )
        let (end, said) = await HookRun.shell(
            command, environment: variables, input: Array(ListFormat.json.render(list).text.utf8),
            timeMax: settings.commandLimit)
        let words = said.split(whereSeparator: \.isNewline).suffix(3).joined(separator: "; ")
        let detail: EscapedText = words.isEmpty ? "" : ": \(words)"
        return switch end {
        case .exited(0): nil
        case .exited(let code): "has ended with \(code)\(detail)"
        case .signalled(let signal): "was killed by signal \(signal)\(detail)"
        case .timedOut, .endless:
            "has not ended within \(settings.commandLimit.milliseconds) ms\(detail)"
        case .flooded: "has written too much"
        case .abandoned: "was stopped"
        case .notStarted(let reason): "could not be started: \(reason)"
        }
    }
}
