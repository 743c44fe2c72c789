import MusterCommandLine
import MusterJournal
import MusterModel
import MusterRuntime
import MusterViews

/// The result of `muster members`.
struct MembersReport: ResultObject {
    let periods: [MembershipPeriod]
    let source: SourcePeriod.Kind
    /// The time of the first decision; nil if the source has none.
    let start: Timestamp?
    /// The end of the time for which all its clusters could be read.
    let end: Timestamp
    /// Why a log does not cover the time until now; nil if it does.
    let shortfall: String?
    /// The latest time that the question names; nil if it names none.
    let asked: Timestamp?
    /// The warning that the question reaches beyond the source; nil if it does not.
    let lateQuestion: String?
    let gaps: [Gap]
    /// The clusters that could not be read to their end.
    let troubles: [JournalTrouble]

    static let form = ResultForm<MembersReport>([
        .init("members", "the periods, by cluster, node and time", .table(nil, empty: "no members"))
        { report in report.periods.map { Row(period: $0, report: report) } },
        .init("source", "what was read", .hidden) { $0.source },
        .init("coveredFrom", "the time of its first decision", .hidden) { $0.start },
        .init("coveredUntil", "the end of the time that it covers", .hidden) { $0.end },
        .init("gaps", "the times for which the journal may lack decisions", .hidden) { $0.gaps },
        .init("sentences", "what the source covers, and what it lacks", .lines) { $0.sentences },
    ])

    var sentences: [String] {
        let period = start.map {
            "covers the time from \(Messages.moment($0)) until \(Messages.moment(end))"
        }
        let cause = shortfall.map { ": " + $0 } ?? ""
        return ["the \(source.rawValue) \(period ?? "has no decision")\(cause)"]
            + warnings.map { "warning: " + $0 }
    }

    private var warnings: [String] {
        let losses: [String] = gaps.map { "in cluster \($0.cluster), \($0.gap.sentence)" }
        return losses + troubles.map(\.sentence.text)
            + [earlyQuestion, lateQuestion].compactMap(\.self)
    }

    /// An empty answer would otherwise read as if the cluster had had no members.
    private var earlyQuestion: String? {
        guard periods.isEmpty, let asked, let start, asked < start else { return nil }
        return "\(Messages.moment(asked)) is before the first decision, so the \(source.rawValue) "
            + "cannot tell who was a member then"
    }

    struct Gap: ResultObject {
        let cluster: ClusterID
        let gap: JournalGap

        static let form = ResultForm<Gap>([
            .init("cluster", "the cluster's name") { $0.cluster },
            .init("from", "the start of the gap") { $0.gap.from },
            .init("until", "the end of the gap") { $0.gap.until },
            .init("sentence", "its cause") { $0.gap.sentence },
        ])
    }

    /// It repeats what the source covers, because a file of rows has no other place for that.
    struct Row: ResultObject {
        let period: MembershipPeriod
        let report: MembersReport

        private var start: MemberTransition.Motive { period.start.motive }
        private var end: MemberTransition.Motive? { period.end?.motive }

        static let form = ResultForm<Row>([
            .init("cluster", "the cluster's name", minor: 2) { $0.period.cluster },
            .init("node", "the node's name") { $0.period.node },
            .init("role", "its role in this period") { $0.period.role },
            .init("from", "the start of the period") { $0.period.start.at },
            .init("to", "its end; absent: it lasts") { $0.period.end?.at }.unlessAllLackIt,
            .init("cause", "why it began") { $0.start.cause },
            .init("requester", "who asked for that, with the sender if the name was only claimed") {
                $0.start.author?.name
            }.unlessAllLackIt,
            .init("reason", "the reason that was given", minor: 1) { $0.start.reason.unlessEmpty }
                .unlessAllLackIt,
            .init("decision", "the number of the decision that began it", minor: 3) {
                $0.period.start.sequence
            },
            .init("endCause", "why it ended") { $0.end?.cause }.unlessAllLackIt,
            .init("endRequester", "who asked for the end") { $0.end?.author?.name }.unlessAllLackIt,
            .init("endReason", "the reason that was given for the end", minor: 1) {
                $0.end?.reason.unlessEmpty
            }.unlessAllLackIt,
            .init("endDecision", "the number of the decision that ended it", minor: 3) {
                $0.period.end?.sequence
            }.unlessAllLackIt,
            .init("sender", "who sent the request: account, machine and credential", .wide) {
                $0.start.author?.origin
            }.unlessAllLackIt,
            .init("endSender", "the same for the end", .wide) { $0.end?.author?.origin }
                .unlessAllLackIt,
            .init("coveredFrom", "the time of the source's first decision", .hidden) {
                $0.report.start
            },
            .init("coveredUntil", "the end of the time that the source covers", .hidden) {
                $0.report.end
            },
            .init("warning", "why the row may be wrong or incomplete", .hidden) {
                $0.warning
            },
            .init("address", "the node's address at the start of the period", .wide) {
                $0.period.address.unlessEmpty
            }.unlessAllLackIt,
            .init("version", "the version of the list that began the period", .wide) {
                $0.period.start.version
            }.unlessAllLackIt,
            .init("endVersion", "the version that ended it", .wide) { $0.period.end?.version }
                .unlessAllLackIt,
            .init(
                "claimedSource",
                "the source that the event behind the start names; it is not proved",
                .wide
            ) { $0.period.start.source }.unlessAllLackIt,
            .init("endClaimedSource", "the same for the end", .wide) { $0.period.end?.source }
                .unlessAllLackIt,
        ])

        private var warning: String? {
            let (cluster, end) = (period.cluster, period.end?.at)
            let gaps = report.gaps.filter {
                $0.cluster == cluster && $0.gap.until >= period.start.at
                    && $0.gap.from <= end ?? $0.gap.from
            }
            let troubles = report.troubles.filter { $0.cluster == cluster }
            var warnings = gaps.map(\.gap.sentence) + troubles.map(\.sentence.text)
            if end == nil, let late = report.lateQuestion { warnings.append(late) }
            return warnings.joined(separator: "; ").unlessEmpty
        }
    }
}
