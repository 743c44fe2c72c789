import MusterCommandLine
import MusterJournal
import MusterModel
import MusterRuntime
import MusterViews
import MusterWire

/// The options of `muster log` that choose its rows.
struct LogFilter {
    /// The numbers of the wanted decisions.
    let numbers: ClosedRange<UInt64>
    let since: Timestamp
    let until: Timestamp?
    let node: NodeID?
    /// Whether the rows are the changes of the membership instead of the events.
    let isOfMembership: Bool
    private let cluster: ClusterID?
    /// Empty: every kind.
    private let kinds: Set<String>

    init(_ call: Invocation) throws {
        let first = UInt64(clamping: call.number("from") ?? 1)
        numbers = first...(call.number("limit").map { first + UInt64(clamping: $0) - 1 } ?? .max)
        since = call.timestamp("since") ?? .zero
        node = try call.name(option: "node")
        cluster = try call.name(option: CommonOptions.cluster.name)
        until = call.timestamp("until")
        kinds = Set(call.texts("event"))
        let derived = Set(MemberTransition.Kind.allCases.map(\.rawValue))
        isOfMembership = call.flag("membership") || !derived.isDisjoint(with: kinds)
        if isOfMembership, !kinds.isSubset(of: derived) {
            throw CommandError.usage(
                "changes of the membership cannot be listed together with other events")
        }
    }

    func admits(_ entry: HistoryEntry) -> Bool {
        entry.cluster == cluster ?? entry.cluster && numbers.contains(entry.sequence.value)
            && entry.decision.at >= since && entry.decision.at <= until ?? entry.decision.at
    }

    /// Whether it admits every event of its clusters.
    var admitsAll: Bool {
        numbers == 1...UInt64.max && since == .zero && until == nil && node == nil && kinds.isEmpty
            && !isOfMembership
    }

    /// False only if it admits no row of the decision. That needs no parsing of the input.
    func mayAdmitRows(of decision: Decision) -> Bool {
        guard let node else { return true }
        return decision.events.contains { event in
            if case .group(.driftDetected) = event { return true }
            return event.subject.node == node || event.subject.node == nil
        }
    }

    func admits(_ transition: MemberTransition) -> Bool {
        transition.node == node ?? transition.node && admits(kind: transition.kind.rawValue)
    }

    /// Whether the gap reaches into the wanted time. Its decision may lie outside of that time.
    func admits(_ gap: JournalGap, of entry: HistoryEntry) -> Bool {
        entry.cluster == cluster ?? entry.cluster && numbers.contains(entry.sequence.value)
            && gap.until >= since && gap.from <= until ?? gap.from
    }

    /// The answer to a request concerns the node of the request.
    func admits(_ row: LogRow) -> Bool {
        let cause = row.cause
        guard let event = row.event else {
            return node == nil && admits(kind: cause.managerWord ?? "")
        }
        guard admits(kind: "\(event.kind)") else { return false }
        guard let node else { return true }
        if case .group(.driftDetected(_, let appeared, let vanished, let changed)) = event {
            return (appeared + vanished + changed).contains(node)
        }
        if let subject = event.subject.node { return subject == node }
        return event.subject.group == nil && cause.kind == .request && cause.node == node
    }

    private func admits(kind: String) -> Bool { kinds.isEmpty || kinds.contains(kind) }
}
