import MusterCommandLine
import MusterJournal
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews
import MusterWire

/// What a verdict is about, and how far the end of the journal is proved.
struct AuditScope {
    let source: SourcePeriod.Kind
    /// The heads that the auditor has named, and those that earlier audits have left.
    let expectations: [JournalAudit.Expectation]
    /// The time of the last clean audit; nil if none is remembered.
    var audited: Timestamp?

    /// The cluster that the command line names. A setting does not narrow an audit: it is made for other
    /// commands, and would hide damage in other partitions.
    static func cluster(_ call: Invocation) throws -> ClusterID? {
        let scope = try Query.Scope(call)
        return scope.isExplicit ? scope.cluster : nil
    }

    /// Such as `2 clusters in all 4 partitions of the log, with their inputs`.
    func checked(by audit: JournalAudit) -> String {
        let all = Int(audit.reader.header?.partitions ?? 0)
        let read = audit.partitions?.count ?? all
        let share = read < all ? "only \(read) of the \(all) partitions" : "the whole journal"
        let inputs = audit.inputCounts == nil ? "without" : "with"
        return "\(counted(audit.reader.clusters.count, "cluster")) in \(share) of the "
            + "\(source.rawValue), \(inputs) the inputs"
    }

    /// Says which heads from outside of the log the end was compared with.
    func end(in audit: JournalAudit) -> String {
        let compared = expectations.filter { audit.hasRead($0.cluster) }
        if compared.isEmpty {
            return source == .log
                ? "not proved: this is a first audit"
                : "not proved: no head was named with --expect or --expect-from"
        }
        if audit.found.accepted.contains(where: { $0.concession == .newHistory }) {
            return "not proved: a new history is accepted"
        }
        var origins: [String] = []
        if let audited, compared.contains(where: \.isRemembered) {
            origins.append("the audit of \(Messages.moment(audited))")
        }
        if compared.contains(where: { !$0.isRemembered }) { origins.append("the named heads") }
        let known = Set(compared.map(\.cluster))
        let others = audit.reader.clusters.count { !known.contains($0.fold.id) }
        let rest = others == 0 ? "" : "; not proved for \(counted(others, "other cluster"))"
        return "compared with " + origins.joined(separator: " and ") + rest
    }
}
