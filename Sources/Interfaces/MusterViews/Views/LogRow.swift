import MusterCommandLine
package import MusterJournal
package import MusterModel
import MusterRuntime
package import MusterWire

/// One event of a decision, as `muster log` and the feed of the HTTP API show it.
package struct LogRow: ResultObject {
    package let entry: HistoryEntry
    package let cause: CauseView
    /// Nil for a change to the journal itself, and for a transition.
    package let event: Event?
    /// Set instead of an event in the rows of `muster log --membership`.
    private var transition: MemberTransition?
    private var author: RequestAuthor?

    /// The kinds of event in the journal, the changes to the journal itself, and those of the membership.
    package static let events =
        Event.cases.all + ManagerCause.cases.all
        + MemberTransition.Kind.allCases.map(\.rawValue)

    private init(
        _ entry: HistoryEntry, _ cause: CauseView, _ event: Event?, _ author: RequestAuthor?
    ) {
        self.entry = entry
        self.cause = cause
        self.event = event
        self.author = author
    }

    /// The row of a change of the membership, with the requester of that change.
    package init(_ transition: MemberTransition, in entry: HistoryEntry, _ inputs: InputReader) {
        self.init(entry, CauseView(entry.decision, inputs), nil, transition.motive.author)
        self.transition = transition
    }

    /// A row for each event of a decision.
    ///
    /// - Parameter author: of the earlier request that the decision follows from, if that is known.
    package static func all(
        of entry: HistoryEntry, _ inputs: InputReader, author: RequestAuthor? = nil
    ) -> [LogRow] {
        let cause = CauseView(entry.decision, inputs)
        // Changes to the journal itself have no events, but belong to the history.
        let isChange = entry.decision.events.isEmpty && cause.managerWord != nil
        let events: [Event?] =
            isChange
            ? [nil]
            : entry.decision.events.filter {
                // Each lifecycle event has this beside its effect.
                if case .list(.noted) = $0 { false } else { true }
            }
        return events.map { LogRow(entry, cause, $0, author ?? cause.author) }
    }

    private var kind: String {
        transition?.kind.rawValue ?? event.map { "\($0.kind)" } ?? cause.managerWord ?? ""
    }

    private var principal: Principal? {
        transition == nil ? entry.decision.principal : author?.principal
    }

    package static let form = ResultForm<LogRow>([
        .init("time", "the time of the decision (RFC 3339)", width: 24) {
            Messages.moment($0.entry.decision.at)
        },
        .init("seq", "the number of the decision", width: 5) { $0.entry.sequence },
        .init("cluster", "the cluster's name", width: 8, minor: 2) { $0.entry.cluster },
        .init("event", "the kind of event", width: 20, minor: 1) { $0.kind },
        .init("node", "the node that the event concerns", .hidden) {
            $0.transition?.node ?? $0.event?.subject.node
        },
        .init("group", "the group that the event concerns", .hidden) { $0.event?.subject.group },
        .init("principal", "the name in the request", .hidden) { $0.principal },
        .init(
            "requester", "that name, with its sender if it was only claimed", title: "requested by",
            width: 8
        ) { $0.author?.shortName ?? $0.principal?.text },
        .init(
            "claimedSource", "the source that the event behind the row names; it is not proved",
            width: 14, minor: 3
        ) { $0.transition.map(\.source) ?? $0.cause.claimedSource },
        .init("sentence", "the description of the event", title: "description") { row in
            row.transition?.sentence ?? row.event.map {
                Messages.sentence($0, of: row.entry.decision)
            } ?? row.cause.sentence
        },
        .init("refusal", "the code of the reason in the description; absent: none", .wide) {
            $0.event?.obstacle?.code
        },
        .init("correlation", "an id that all consequences of one input share", .wide) {
            $0.entry.decision.correlation.unlessEmpty
        },
        .init("partition", "the journal partition", .wide) {
            $0.entry.position.partition.partition
        },
        .init("offset", "the offset of the decision's record", .wide) { $0.entry.position.offset },
        // It may be long, so it is the last column.
        .init("cause", "the input or timer that led to the decision", .wide) { $0.cause.sentence },
        .init("sender", "who sent the input: account, machine and credential", .hidden) {
            $0.cause.sender
        },
        .init("hash", "the hash of the decision's record", .hidden) { $0.entry.hash },
    ])
}
