import MusterCommandLine
import MusterJournal
import MusterModel
import MusterRuntime
import MusterWire

/// What the clean audits of one log have left for the next one. It is a text with one statement on each line:
///
///     audited 2026-03-01T14:03:20.000Z
///     head orders=151:a9d8…
///     accepted 4757…
///     replaced orders=163:0c1f…
struct AuditMemory {
    typealias Expectation = JournalAudit.Expectation

    /// The time of the last clean audit; nil if there was none.
    var audited: Timestamp?
    /// The heads that the journal must still have.
    var heads: Set<Expectation> = []
    /// The hashes of the findings that an auditor has accepted.
    var accepted: Set<Hash> = []
    /// The heads of histories that an auditor has given up. They are evidence, and no audit checks them.
    var replaced: Set<Expectation> = []

    init() {}

    /// Nil if the text is damaged.
    init?(_ bytes: [UInt8]) {
        guard let text = SavedText.string(bytes) else { return nil }
        for line in text.split(whereSeparator: { $0 == "\n" || $0 == "\r\n" })
        where !line.hasPrefix("#") {
            let word = line.unicodeScalars.prefix { $0 != " " }
            let value = String(line.unicodeScalars.dropFirst(word.count + 1))
            guard take(String(word), value) else { return nil }
        }
        if audited == nil { return nil }
    }

    /// - Returns: whether the statement is valid.
    private mutating func take(_ word: String, _ value: String) -> Bool {
        switch word {
        case "audited":
            guard let time = RFC3339.milliseconds(value) else { return false }
            audited = Timestamp(milliseconds: time)
        case "accepted":
            guard let hash = Hash(hex: value) else { return false }
            accepted.insert(hash)
        case "head", "replaced":
            guard case (let cluster?, let head)? = ExpectedHeads.head(value) else { return false }
            let noted = Expectation(cluster: cluster, head: head, isRemembered: true)
            if word == "head" { heads.insert(noted) } else { replaced.insert(noted) }
        default: return false
        }
        return true
    }

    /// - Parameter place: of the log, for whoever reads the file.
    func text(about place: String) -> String {
        func lines(_ word: String, _ heads: Set<Expectation>) -> [String] {
            heads.map { "\(word) \(ExpectedHeads.text($0.cluster, $0.head))" }.sorted()
        }
        var all = ["# What `muster verify` remembers of \(EscapedText.escape(place))"]
        if let audited { all.append("audited \(RFC3339.text(milliseconds: audited.milliseconds))") }
        all += lines("head", heads)
        all += accepted.map { "accepted \($0)" }.sorted()
        all += lines("replaced", replaced)
        return all.map { $0 + "\n" }.joined()
    }

    /// Adds what was remembered under another place of the log.
    mutating func formUnion(_ other: AuditMemory) {
        audited = [audited, other.audited].compactMap(\.self).max()
        heads.formUnion(other.heads)
        accepted.formUnion(other.accepted)
        replaced.formUnion(other.replaced)
    }

    /// Takes the result of a clean audit. Heads that it has not checked stay: those of other partitions, and
    /// those of an audit that has ended meanwhile.
    ///
    /// - Parameter recalled: the heads with which the audit began.
    mutating func advance(
        by audit: JournalAudit, from recalled: Set<Expectation>, at now: Timestamp
    ) {
        let checked = recalled.filter { audit.hasRead($0.cluster) }
        let conceded = audit.found.accepted
        let givenUp = Set(conceded.filter { $0.concession == .newHistory }.map(\.hash))
        audited = now
        heads.subtract(checked)
        for fold in audit.reader.clusters.map(\.fold) where fold.head.sequence.value > 0 {
            heads.insert(Expectation(cluster: fold.id, head: fold.head, isRemembered: true))
        }
        accepted.formUnion(conceded.filter { $0.concession != .newHistory }.map(\.hash))
        replaced.formUnion(checked.filter { givenUp.contains($0.head.hash) })
    }
}
