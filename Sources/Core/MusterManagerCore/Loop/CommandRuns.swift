internal import MusterLog
internal import MusterValues

/// Which commands may leave now, so that none appears in the log before all earlier ones?
///
/// The commands of a partition leave at once, as one run of appends (`AppendOrder`). After a failure, the log refuses the
/// rest of that run. New commands then wait, and all leave as a new run when the old one has no append in flight.
///
/// Example: 5, 6 and 7 are in flight, and 5 fails. So 6 and 7 fail too, and 8 waits. The next run is 5, 6, 7, 8.
struct CommandRuns: Sendable {
    struct Command: Sendable {
        let id: CommandID
        var record: NewRecord
    }

    private struct Run: Sendable {
        var inFlightCount = 0
        /// With the tokens of their appends, which give their order.
        var failed: [(token: UInt64, command: Command)] = []
        /// The commands that have come since the first failure.
        var later: [Command] = []

        var canResume: Bool { inFlightCount == 0 && !failed.isEmpty }
    }

    private var runs = SortedMap<Int32, Run>()

    /// The commands that have failed, or wait behind a failed one.
    var waiting: [Command] { runs.values.flatMap { $0.failed.map(\.command) + $0.later } }

    var canResume: Bool { runs.hasValue { $0.canResume } }

    /// - Returns: the record to append now; nil if the command has to wait.
    mutating func admit(_ command: Command) -> NewRecord? {
        let partition = command.record.partition.partition
        var record: NewRecord?

        runs.update(partition, default: Run()) { run in
            guard run.failed.isEmpty else { return run.later.append(command) }
            record = command.record
            record?.order = run.inFlightCount == 0 ? .first : .next
            run.inFlightCount += 1
        }
        return record
    }

    /// Follows the result of each append, whatever it is.
    mutating func noteResult(in partition: Int32) {
        runs.update(partition) { $0.inFlightCount -= 1 }
    }

    mutating func retry(_ command: Command, token: UInt64) {
        runs.update(command.record.partition.partition) { $0.failed.append((token, command)) }
    }

    /// Removes the commands of the runs that can begin anew, and returns them in order.
    mutating func takeResumable() -> [Command] {
        var commands: [Command] = []
        for (partition, run) in runs where run.canResume {
            commands += run.failed.sorted { $0.token < $1.token }.map(\.command) + run.later
            runs[partition] = nil
        }
        return commands
    }
}
