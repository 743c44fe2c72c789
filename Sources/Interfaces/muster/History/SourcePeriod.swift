import MusterBackup
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterRuntime
import MusterViews
import MusterWire

/// The time that a log or its copy covers. It begins with the first decision, because a journal is
/// never cut at its start.
struct SourcePeriod {
    enum Kind: String, CaseIterable, ResultConvertible { case log, backup, export }

    let kind: Kind
    /// An export does not say when it was made, so this is the time of its newest decision.
    let end: Timestamp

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
        let end = Messages.moment(end)
        call.output.note(
            kind == .log
                ? "read just now; the log covers all decisions until \(end)"
                : "the \(kind.rawValue) covers the time from its first decision until \(end)")
    }

    /// Nil unless a question is about a time that the source cannot know.
    func warning(about asked: Timestamp?) -> String? {
        guard let asked, asked > end else { return nil }
        return
            "\(Messages.moment(asked)) is after the end of the \(kind.rawValue), so the answer lacks "
            + "all changes since \(Messages.moment(end))"
    }

    /// Prints that warning on standard error.
    func warnIfBeyond(_ asked: Timestamp?, _ call: Invocation) {
        if let warning = warning(about: asked) { call.output.note("warning: \(warning)") }
    }
}
