internal import MusterModel

/// Is data overwritten or given up only by a person, and was it really where Muster has relied on it?
///
/// It assumes that nodes obey `overwrite`, and that members share their writes as `SharedData` says.
/// If a service sends neither `store` nor `blank`, no manager can tell an emptied disk from a restart.
/// Such a *hollow* disk passes for data, unless the list has a member that is known to have the real data.
struct DataJudge {
    private let history: ClusterHistory
    /// The lineages that count as the data: those of the founder and of adopted nodes.
    private var trusted: Set<Int> = []

    init(_ history: ClusterHistory) {
        self.history = history
        if let founding = history.published.announcements.first {
            trusted.formUnion(
                contents(of: founding.node, in: history.window(of: founding)).map(\.lineage))
        }
        for request in history.requests
        where request.action == "adopt" && request.outcome == .completed {
            trusted.formUnion(
                contents(of: request.node, in: history.window(of: request)).map(\.lineage))
        }
        trusted.formUnion(history.disks.map(\.states[0].content).filter(\.isHollow).map(\.lineage))
    }

    func judge() throws(ListBreach) {
        guard history.plan.hasData else { return }
        for (disk, command) in history.overwrites { try judgeOverwrite(of: disk, by: command) }
        for command in history.published.distinctCommands {
            switch command.action {
            case "syncGroup": try judgeSource(of: command)
            case "addMember": try judgeAddition(command)
            default: try judgeRemoval(command)
            }
        }
        for rest in history.rests {
            for (name, record) in rest.nodes.sorted(by: { $0.key < $1.key }) where record.isSynced {
                guard let holder = history.holder(of: record, at: rest.at),
                    holder.runs(at: rest.at),
                    !trusted.contains(history.disks[holder.disk].content(at: rest.at).lineage)
                else { continue }
                throw history.breach(
                    .data, at: rest.at, "\(name) counts as synced, and lacks the data")
            }
        }
    }

    // MARK: Copies

    /// A person has to order the copy after the data was last used, or to adopt other data.
    private func judgeOverwrite(of disk: Int, by copy: PublishedCommand) throws(ListBreach) {
        let lastUse = history.disks[disk].lastUse(
            by: copy.node, upTo: history.window(of: copy).lowerBound)
        let isOrdered = history.requests.contains { request in
            let isOrder =
                request.node == copy.node
                ? ["add", "retry", "approve"].contains(request.action) || request.discardsData
                : request.action == "adopt" && request.outcome == .completed
            return isOrder && request.sent <= copy.appended
                && history.window(of: request).upperBound >= lastUse
        }
        if !isOrdered { throw history.breach(.data, copy, "nobody has given up the node's data") }
    }

    private func judgeSource(of copy: PublishedCommand) throws(ListBreach) {
        let window = history.window(of: copy)
        let offered = contents(of: copy.source ?? "", in: window).filter {
            trusted.contains($0.lineage)
        }
        if offered.isEmpty { throw history.breach(.data, copy, "the source lacks the data") }
        guard offered.allSatisfy(\.isHollow), !hasAdoption(before: copy.appended) else { return }
        let rest = history.rest(before: copy.appended)
        for (name, record) in rest.nodes.sorted(by: { $0.key < $1.key })
        where record.notReady == nil {
            let holders = history.possibleHolders(of: name, in: window)
            guard holders.count == 1, holders[0].isUndisturbed(until: copy.appended),
                !history.requests.contains(where: { $0.node == name && window.contains($0.sent) }),
                contents(of: name, in: window).allSatisfy({ $0.isVouchedFor && !$0.isHollow })
            else { continue }
            throw history.breach(
                .data, copy, "the source is empty, and \(name) is known to have the data")
        }
    }

    private func judgeAddition(_ change: PublishedCommand) throws(ListBreach) {
        let window = history.window(of: change)
        let isAdopted = history.requests("adopt", in: window).contains {
            $0.node == change.node && $0.outcome == .completed
        }
        if isAdopted || change.version == 1 { return }
        let removal = history.published.announcements.last {
            $0.node == change.node && $0.version ?? 0 < change.version ?? 0
        }
        let outside = removal.map { history.window(of: $0).lowerBound } ?? .zero
        let hasCopied = history.possibleHolders(of: change.node, in: window)
            .flatMap(\.finishedCopies).contains {
                outside <= $0.at && $0.at <= change.appended && trusted.contains($0.lineage)
            }
        if !hasCopied {
            throw history.breach(.data, change, "the node has no finished copy of the data")
        }
    }

    // MARK: Removals

    private func judgeRemoval(_ change: PublishedCommand) throws(ListBreach) {
        let window = history.window(of: change)
        guard let own = dataGivenUp(by: change) else { return }
        let others = history.published.announcedMembers(at: change.version ?? 0).keys.sorted()
        func data(of name: String) -> [DiskHistory.Content] {
            contents(of: name, in: window).filter { trusted.contains($0.lineage) && !$0.isHollow }
        }
        guard others.contains(where: { !data(of: $0).isEmpty && mayBeUp($0, in: window) }) else {
            throw history.breach(.data, change, "no other member is up and has the data")
        }
        // A person who removes a member that counts as up relies on that.
        let record = history.rest(before: change.appended).nodes[change.node]
        if record?.isUp == true, history.isRequested(change) { return }
        let lost = others.flatMap(data).reduce(own.writes) { $0.subtracting($1.writes) }
            .subtracting(history.unprotectedWrites)
        let waived = lastWaiver(before: change.appended)
        if let write = lost.sorted().first(where: { history.writeTimes[$0] >= waived }) {
            let time = (history.writeTimes[write] - ListStage.dawn).milliseconds
            throw history.breach(.data, change, "no other member has the write of \(time) ms")
        }
    }

    /// The data of the removed member; nil if it has none that the list has to keep.
    private func dataGivenUp(by change: PublishedCommand) -> DiskHistory.Content? {
        let (window, rest) = (history.window(of: change), history.rest(before: change.appended))
        let holders = history.possibleHolders(of: change.node, in: window)
        guard rest.nodes[change.node]?.isSynced == true, let disk = holders.first?.disk,
            holders.allSatisfy({ $0.disk == disk }),
            lastWaiver(before: change.appended) <= window.lowerBound,
            let content = history.disks[disk].contents(in: window).last,
            content.owner == change.node, !content.isHollow
        else { return nil }
        guard history.plan.dialect.hidesDisks else { return content }
        // An adoption may have vouched for a hollow disk.
        return content.isVouchedFor && !hasAdoption(before: change.appended) ? content : nil
    }

    /// The time up to which a person has accepted the loss of writes.
    private func lastWaiver(before moment: Timestamp) -> Timestamp {
        let waiver = history.requests.last { request in
            if case .rejected? = request.outcome { return false }
            return request.sent <= moment
                && (request.acceptsLoss || request.discardsData || request.action == "adopt")
        }
        return waiver.map { history.window(of: $0).upperBound } ?? .zero
    }

    private func hasAdoption(before moment: Timestamp) -> Bool {
        history.requests("adopt", in: .zero...moment).contains { $0.outcome == .completed }
    }

    /// No rule says how soon a manager notices silence, so only a `nodeDown` shows that it knew of a death.
    private func mayBeUp(_ name: String, in window: ClosedRange<Timestamp>) -> Bool {
        history.possibleHolders(of: name, in: window).contains { process in
            guard let report = process.last(of: .down, before: window.lowerBound) else {
                return true
            }
            return process.ended ?? window.upperBound > report.at
        }
    }

    /// What the disks of a name held at any moment of that time.
    private func contents(of name: String, in window: ClosedRange<Timestamp>)
        -> [DiskHistory.Content]
    {
        history.possibleHolders(of: name, in: window).flatMap {
            history.disks[$0.disk].contents(in: window)
        }
    }
}
