import MusterLog
import MusterModel
import MusterRuntime

/// The rows of the table `leases` from the view of one member, on one connection.
///
/// Leases use the clock that runs since boot, so a change of the wall clock cannot end them. Rows
/// of another boot are expired. Some members cannot read the boot id, because a sandbox hides it,
/// so a missing id matches every other one. Therefore a row that expires more than two lease
/// lengths in the future also counts as one of another boot.
final class LeaseRows {
    struct Member: Sendable {
        let group: String
        let name: String
        let lease: Duration
    }

    private let table: LogTable
    private let member: Member
    private let boot = String(
        decoding: ProcessTable.read("/proc/sys/kernel/random/boot_id").prefix(36), as: UTF8.self)
    private var renewed: ContinuousClock.Instant?

    init(_ database: Database, _ member: Member) {
        table = LogTable(database)
        self.member = member
    }

    /// Writes the member's row if it is due or missing. It can be missing because an earlier
    /// process with the same name deletes the row when it leaves, which may happen after this
    /// member has joined.
    ///
    /// - Returns: the partitions of the member; none before the journal exists.
    func share() throws(LogError) -> Set<Int32> {
        let now = ContinuousClock.now
        var names = try names()
        let isThere = names.contains(member.name)
        if !isThere || renewed.map({ now - $0 >= member.lease / 3 }) ?? true {
            try renew()
            renewed = now
            names = try self.names()
        }
        let journal = try table.topics().first { $0.topic == .journal }
        return PartitionShare.share(
            of: member.name, among: names, partitions: journal?.partitions ?? 0)
    }

    private static let isValid =
        "(boot = ?3 OR boot = '' OR ?3 = '') AND expires BETWEEN ?4 AND ?4 + 2 * ?5"

    /// The members whose leases have not expired.
    private func names() throws(LogError) -> [String] {
        let members = try statement(
            "SELECT member FROM leases WHERE \"group\" = ?1 AND \(Self.isValid)")
        var names: [String] = []
        while try members.step() {
            if let name = members.text(0) { names.append(name) }
        }
        return names
    }

    private func renew() throws(LogError) {
        let renew = try statement("INSERT OR REPLACE INTO leases VALUES (?1, ?2, ?3, ?4 + ?5)")
        let drop = try statement(
            "DELETE FROM leases WHERE \"group\" = ?1 AND NOT (\(Self.isValid))")
        try table.write { () throws(LogError) in
            try renew.run()
            try drop.run()
        }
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
