import MusterLog
import MusterValues

/// In which file are the heartbeats of this log now?
///
/// A durable commit writes at least two pages, which is twenty times a heartbeat. So heartbeats go to a
/// `HeartbeatFile`, which never waits for the disk. The main file *lends* it a range of offsets: its table
/// `cuts` says that all heartbeats before the end of that range are deleted, and its table `heartbeat_loan`
/// names the file and the boot.
///
/// The invariants:
///
/// - The main file is a complete log by itself, whose heartbeats have expired. So losing the other file,
///   or not knowing of it, is like retention. No offset is assigned twice.
/// - No writer uses a loan of an earlier boot, because a power cut may have damaged its file. A file
///   that shows damage is deleted, so damage stops no program.
/// - A heartbeat in the main file ends the loan. So all programs follow one that cannot use the other
///   file.
///
/// For example, the first loan has the offsets below 10¹². After a reboot, the first writer lends those up
/// to 2 × 10¹² to a new file. An agent that may not write to it then appends at 2 × 10¹² in the main file, and
/// everybody continues there.
///
/// Thread: the connection's.
final class HeartbeatRoute {
    private let main: LogTable
    private let file: HeartbeatFile
    private let boot: String?
    /// nil for a reader.
    private let presence: WriterPresence?
    /// The token of a loan that this writer has found to be of an earlier boot.
    private var outdatedToken: Int64?
    private var place = Place.mainFile
    /// The version of the main file for which `place` was found; nil if it has to be found again.
    private var version: Int64?

    private enum Place {
        case mainFile
        /// The main file has no heartbeats, and no loan holds.
        case undecided
        case ownFile(LogTable, Loan, HeartbeatFile.Inodes)
    }

    /// The row of the table `heartbeat_loan`.
    private struct Loan: Equatable {
        var token: Int64
        var boot: String?
        var end: Int64
    }

    /// Enough for 30 years with a thousand heartbeats a second.
    private static let offsetsPerLoan: Int64 = 1_000_000_000_000

    /// nil if the log is from an earlier release, and so keeps its heartbeats in the main file.
    init?(of database: Database) throws(LogError) {
        guard try database.hasTable("heartbeat_loan"), let file = HeartbeatFile(beside: database)
        else { return nil }
        main = LogTable(database)
        self.file = file
        boot = database.file.options.boot
        presence = database.mayWrite ? WriterPresence(database) : nil
        guard let presence else { return }
        if let loan = try loan(), loan.boot != boot, !presence.hasOtherWriter {
            outdatedToken = loan.token
            // A starting manager should find the last heartbeats. After an error, the next
            // heartbeat tries again.
            _ = try? lendIfPossible()
        } else {
            presence.announce()
        }
    }

    /// The table of the heartbeat file as it was last found; nil if there was none.
    var knownTable: LogTable? {
        if case .ownFile(let table, _, _) = place { table } else { nil }
    }

    /// The table of the heartbeat file; nil if the heartbeats are in the main file.
    func table() throws(LogError) -> LogTable? {
        let current = try main.version().ofMainFile
        if current != version {
            place = try find()
            version = current
        }
        return knownTable
    }

    /// Begins a loan if none holds. A writer calls it outside of transactions, before it appends heartbeats.
    ///
    /// - Returns: whether the offsets of the heartbeats may have changed.
    func lendIfPossible() throws(LogError) -> Bool {
        if case .ownFile(_, _, let inodes) = place, inodes != file.inodes { discardFile() }
        _ = try table()
        guard case .undecided = place else { return false }
        version = nil
        try main.write { () throws(LogError) in
            if case .undecided = try find() { try lend() }
        }
        _ = try table()
        return true
    }

    /// Deletes the heartbeat file if the error shows that it is damaged.
    ///
    /// - Returns: the error to report. After a deletion, it is one after which programs try again.
    func recovering(from error: LogError) -> LogError {
        guard let reason = file.damage(shownBy: error) else { return error }
        discardFile()
        return .unavailable(
            log: main.database.file.url,
            reason:
                "its file with the ending \(HeartbeatFile.suffix) is damaged (\(reason)), and may be deleted"
        )
    }

    private func discardFile() {
        if case .ownFile(_, _, let inodes) = place { file.delete(ifStill: inodes) }
        (place, version) = (.undecided, nil)
    }

    private func find() throws(LogError) -> Place {
        let ranges = try partitions().map(main.range)
        guard !ranges.isEmpty else { return .undecided }
        guard ranges.allSatisfy(\.isEmpty) else { return .mainFile }
        guard let loan = try loan(), loan.token != outdatedToken,
            ranges.allSatisfy({ $0.upperBound.value == loan.end })
        else { return .undecided }
        if case .ownFile(_, loan, _) = place { return place }
        if main.database.mayWrite, !file.isWritable { return .mainFile }
        guard let table = try file.open(token: loan.token) else { return .undecided }
        presence?.announce()
        return .ownFile(table, loan, file.inodes)
    }

    private func lend() throws(LogError) {
        let partitions = try partitions()
        let earlier = try loan()
        guard !partitions.isEmpty, file.mayCreate else { return }
        let rescued = earlier.map { file.lastHeartbeats(of: partitions, token: $0.token) } ?? []
        let starts = try partitions.map(main.cut)
        // The wall clock may have gone back in a reboot, and the time of the log must not.
        let newest = try main.database.integer(
            "SELECT time FROM records ORDER BY rowid DESC LIMIT 1")
        let first = starts.map(\.next).max() ?? 0
        guard first < .max - Self.offsetsPerLoan else { return }
        let (token, end) = (Int64.random(in: 0 ... .max), first + Self.offsetsPerLoan)
        try file.create(token: token) { table throws(LogError) in
            for (partition, var cut) in zip(partitions, starts) {
                if cut.next > 0 { cut.newest = max(cut.newest, newest ?? .min) }
                try table.save(cut, of: partition)
                let heartbeats = rescued.filter { $0.record.partition == partition }
                for (offset, heartbeat) in zip(cut.next..., heartbeats) {
                    try table.insert(heartbeat.record, offset: offset, time: heartbeat.time)
                }
                (cut.first, cut.next) = (end, end)
                try main.save(cut, of: partition)
            }
        }
        try main.database.execute("DELETE FROM heartbeat_loan")
        let row = try main.database.prepare(
            "INSERT INTO heartbeat_loan VALUES (\(token), ?1, \(end))")
        row.bind(1, copying: boot ?? "")
        try row.run()
    }

    private func loan() throws(LogError) -> Loan? {
        let row = try main.database.prepare("SELECT token, boot_id, end_offset FROM heartbeat_loan")
        guard try row.step() else { return nil }
        defer { row.reset() }
        return Loan(token: row.integer(0), boot: row.text(1), end: row.integer(2))
    }

    private func partitions() throws(LogError) -> [TopicPartition] {
        try main.partitions(of: .heartbeats)
    }
}
