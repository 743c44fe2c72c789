import MusterBackup
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews
import MusterWire

/// The time that a log or its copy covers. It begins with the first decision, because a journal is
/// never cut at its start.
struct SourcePeriod {
    enum Kind: String, CaseIterable, ResultConvertible { case log, backup, export }

    let kind: Kind
    /// An export does not say when it was made, so this is the time of its newest decision.
    private(set) var end: Timestamp
    /// Why a log does not cover the time until now; nil if it does.
    private(set) var shortfall: String?

    init(exportEndingAt end: Timestamp) {
        kind = .export
        self.end = end
    }

    /// - Parameter log: what `withHistory` has opened.
    init(of log: any EventLog, _ call: Invocation) async throws {
        if let backup = log as? BackupLog {
            (kind, end) = (.backup, backup.taken)
        } else if call.readsCopy {
            (kind, end) = (.export, try await Self.newestDecision(in: log))
        } else {
            (kind, end) = (.log, Timestamp(milliseconds: call.context.now()))
        }
    }

    /// Lets the period of a log end at its oldest waiting input, because the decision about an input gets the
    /// time of that input. Call it before the history is read, which then has at least these decisions.
    mutating func endAtWaitingInputs(in log: any EventLog, _ call: Invocation) async throws {
        guard kind == .log else { return }
        do {
            let query = try await Query(call, log, describesLists: false)
            let backlog = try await Backlog.measure(query, only: Query.partition(call, log))
            guard let oldest = backlog.oldest, oldest <= end else { return }
            (end, shortfall) = (oldest, backlog.sentence)
        } catch LogError.permission {
            end = min(end, try await Self.newestDecision(in: log))
            shortfall = "this user may not read whether inputs wait for a manager"
        }
    }

    private static func newestDecision(in log: any EventLog) async throws -> Timestamp {
        let json = JSONReader()
        var newest = Timestamp.zero
        for (place, range) in try await log.ranges(of: [.journal]) {
            for offset in (range.lowerBound.value..<range.upperBound.value).reversed() {
                let value = try await log.readOne(Position(place, Offset(offset)))?.value
                // A header or a damaged record has no time.
                guard let decision = try? Decision.all(in: value ?? [], json).last else { continue }
                newest = max(newest, decision.at)
                break
            }
        }
        return newest
    }

    /// Prints the period on standard error.
    func say(_ call: Invocation) {
        if kind == .export, end == .zero {
            return call.output.note("the export covers no time: none of its decisions counts")
        }
        let end = Messages.moment(end)
        if let shortfall {
            return call.output.note("the log covers the time only until \(end): \(shortfall)")
        }
        call.output.note(
            kind == .log
                ? "read just now; the log covers all decisions until \(end)"
                : "the \(kind.rawValue) covers the time from its first decision until \(end)")
    }

    /// Nil unless a question is about a time that the source cannot know.
    func warning(about asked: Timestamp?) -> String? {
        guard let asked else { return nil }
        if let shortfall, asked >= end {
            return "the answer about \(Messages.moment(asked)) can still change: \(shortfall)"
        }
        guard asked > end else { return nil }
        return
            "\(Messages.moment(asked)) is after the end of the \(kind.rawValue), so the answer lacks "
            + "all changes since \(Messages.moment(end))"
    }
}
