import MusterValues

/// Rule 10.9: is this event about the present process of its node, and is it news?
///
/// Within a partition, events are read in their order. Across partitions they are not, so the log's time decides:
///
/// | read first | read later, but older | result |
/// |---|---|---|
/// | `nodeUp` | any event | the older one has no effect |
/// | a `Statement`, such as `nodeDown` | `nodeUp` | the node starts, and the statement is applied again |
struct EventOrder {
    private let event: LifecycleEvent
    private let place: LogPlace
    private let statements: Statements

    init(_ event: LifecycleEvent, at place: LogPlace, _ list: MemberList) {
        self.event = event
        self.place = place
        statements = list.statements(about: event.node)
    }

    /// - Parameter known: nil if the node is new.
    func reasonToIgnore(_ known: ListedNode?) -> IgnoreReason? {
        guard let known else { return event.kind == .nodeUp ? nil : .unknownNode }
        if event.kind != .nodeUp, !event.mark.counts(for: known.profile.mark) {
            return .otherProcess
        }
        if isOutdated(known) { return .outdated }
        switch event.kind {
        case .nodeUp: return reasonToIgnoreStart(known)
        // The word of a silent node still takes it out of lists that doubt a mass silence.
        case .nodeDown: return known.liveness == .down && known.isSaidToBeDown ? .nothingNew : nil
        case .nodeLeaving: return known.isLeaving ? .nothingNew : nil
        case .nodeReady: return known.profile.unreadyReason == nil ? .nothingNew : nil
        case .nodeUnready: return known.profile.unreadyReason == event.reason ? .nothingNew : nil
        case .synced, .syncFailed:
            guard let copy = known.copy else { return .noOpenCopy }
            return event.command ?? copy.id == copy.id ? nil : .otherCommand
        }
    }

    /// What was said about the process of this `nodeUp` after it, but was read before it. The oldest comes first.
    ///
    /// - Parameter holder: the process for which it has waited as a rival; nil if it has not waited.
    func laterStatements(afterWaitingFor holder: ProcessMark?) -> [LifecycleEvent.Kind] {
        let later = statements.all.filter { entry in
            let stated = entry.statement.mark
            guard stated.counts(for: event.mark) else { return false }
            guard let holder else { return place.isOlder(than: entry.place) }
            // An end that was read after the rival's start would have ended the rival.
            let isLater =
                entry.statement.isEnd
                ? place.isOlder(than: entry.place) : entry.place.time >= place.time
            return isLater && !stated.counts(for: holder)
        }
        return later.sorted { $0.place.time < $1.place.time }.map(\.statement.kind)
    }

    private func isOutdated(_ known: ListedNode) -> Bool {
        place.isOlder(than: known.startPlace)
            || Statement(event).map { statements.overrule($0, at: place) } ?? false
    }

    private func reasonToIgnoreStart(_ known: ListedNode) -> IgnoreReason? {
        let (stated, present) = (event.mark, known.profile.mark)
        // A node that has lost its data may count its starts anew. The name of a process never comes again.
        let mayCountAnew = event.blank == true && event.process == nil
        if stated.relation(to: present) == .predecessor {
            return mayCountAnew ? nil : .otherProcess
        }
        let isPresent = stated.namesSameProcess(as: present)
        if hasEnded(known, isPresent: isPresent), !(mayCountAnew && event.store == nil) {
            return .endedProcess
        }
        if let rival = known.rival, !stated.counts(for: present), place.isOlder(than: rival.place) {
            return .outdated
        }
        // Without a name of its process, the same words may come from the rival's successor.
        if known.rival?.nodeUp == event, stated.namesSameProcess(as: stated) { return .nothingNew }
        let reportsLoss = event.blank == true && known.isSynced
        let saysTheSame = known.profile.after(event) == known.profile
        return isPresent && known.liveness == .up && saysTheSame && !reportsLoss ? .nothingNew : nil
    }

    private func hasEnded(_ known: ListedNode, isPresent: Bool) -> Bool {
        let stated = event.mark
        if !isPresent, known.formerProcesses.contains(where: stated.namesSameProcess) {
            return true
        }
        // Its heartbeats have refuted a `nodeDown`.
        if isPresent, known.liveness == .up, !known.isLeaving { return false }
        return statements.all.contains { entry in
            entry.statement.isEnd && entry.statement.mark.namesSameProcess(as: stated)
                && (isPresent || !place.isOlder(than: entry.place))
        }
    }
}
