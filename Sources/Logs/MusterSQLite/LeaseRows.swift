import MusterLog
import MusterValues

/// The rows of the table `leases` from the view of one member, on one connection.
///
/// Leases use the clock that runs since boot, so a change of the wall clock cannot end them. Rows
/// of another boot are expired. Some members cannot read the boot id, because a sandbox hides it,
/// so a missing id matches every other one. Therefore a row that expires more than two lease
/// lengths in the future also counts as one of another boot.
///
/// The only member of a group does not renew its row: nobody reads it, and each renewal writes a
/// page to the disk. That member renews again as soon as it sees another row. So an expired row may
/// belong to a member that is alive, and a newcomer gives it half a lease to answer.
final class LeaseRows {
    struct Member: Sendable {
        let group: String
        let name: String
        let lease: Duration
    }

    private let table: LogTable
    private let member: Member
    private let boot: String
    private var renewed: ContinuousClock.Instant?
    private let joined = ContinuousClock.now

    init(_ database: Database, _ member: Member) {
        table = LogTable(database)
        self.member = member
        boot = database.file.options.boot ?? ""
    }

    /// Writes the member's row if it is due or missing. It can be missing because an earlier
    /// process with the same name deletes the row when it leaves, which may happen after this
    /// member has joined.
    ///
    /// - Returns: the partitions of the member; none before the journal exists.
    func share() throws(LogError) -> Set<Int32> {
        let now = ContinuousClock.now
        let listed = try names(where: Self.isOfThisBoot)
        let counts = now - joined < member.lease / 2 ? Self.isOfThisBoot : Self.isValid
        let isDue = renewed.map { listed.count > 1 && now - $0 >= member.lease / 3 } ?? true
        if isDue || !listed.contains(member.name) {
            try renew(keeping: counts)
            renewed = now
        }
        // A newcomer that came after the first query counts at the next check, which also renews.
        let isAlone = listed == [member.name]
        let names = try isAlone ? listed : names(where: counts).union([member.name])
        let journal = try table.topics().first { $0.topic == .journal }
        return PartitionShare.share(
            of: member.name, among: names.sorted(), partitions: journal?.partitions ?? 0)
    }

    private static let isOfThisBoot =
        "(boot = ?3 OR boot = '' OR ?3 = '') AND expires <= ?4 + 2 * ?5"
    private static let isValid = "\(isOfThisBoot) AND expires >= ?4"

    private func names(where condition: String) throws(LogError) -> Set<String> {
        let members = try statement(
            "SELECT member FROM leases WHERE \"group\" = ?1 AND \(condition)")
        var names: Set<String> = []
        while try members.step() {
            if let name = members.text(0) { names.insert(name) }
        }
        return names
    }

    private func renew(keeping condition: String) throws(LogError) {
        let renew = try statement("INSERT OR REPLACE INTO leases VALUES (?1, ?2, ?3, ?4 + ?5)")
        let drop = try statement(
            "DELETE FROM leases WHERE \"group\" = ?1 AND NOT (\(condition))")
        try table.write { () throws(LogError) in
            try renew.run()
            try drop.run()
            try listAsHeartbeatReader()
        }
    }

    /// Only logs of 0.45.0 and 0.46.0 have this table. If a program of these versions still runs during an
    /// upgrade and misses a member there, it moves the heartbeats into the main file for good.
    private func listAsHeartbeatReader() throws(LogError) {
        guard try table.database.hasTable("heartbeat_readers") else { return }
        let row = try table.database.prepare("INSERT OR IGNORE INTO heartbeat_readers VALUES (?1)")
        row.bind(1, copying: member.name)
        try row.run()
        try table.database.execute(
            "DELETE FROM heartbeat_readers WHERE member NOT IN (SELECT member FROM leases)")
    }

    /// Deletes the member's row.
    func delete() throws(LogError) {
        let delete = try table.database.prepare(
            "DELETE FROM leases WHERE \"group\" = ?1 AND member = ?2")
        delete.bind(1, copying: member.group, member.name)
        try delete.run()
    }

    /// Prepares a statement and binds the group as ?1, the member as ?2, the boot as ?3, the time
    /// as ?4 and the length of a lease as ?5. Another member may have written a row after this time
    /// was read. Therefore the queries accept rows that expire up to two lease lengths after it.
    private func statement(_ text: String) throws(LogError) -> Statement {
        let statement = try table.database.prepare(text)
        statement.bind(1, copying: member.group, member.name, boot)
        statement.bind(4, AppendClock.sinceBoot)
        statement.bind(5, member.lease.milliseconds)
        return statement
    }
}
