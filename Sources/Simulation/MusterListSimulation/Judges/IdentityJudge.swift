internal import MusterModel

/// Who is who? At each rest, the record of a name describes the right process, and only what that process
/// has said. Nobody is sent to a process whose address or disk another one has taken.
///
/// It assumes that a manager can tell processes apart only by the fields of rule 10.9. Without them, the last
/// `nodeUp` has the name.
struct IdentityJudge {
    let history: ClusterHistory

    func judge() throws(ListBreach) {
        // The process that has had each name at the rest before, and since when.
        var tenures: [String: (process: ProcessHistory, since: Timestamp)] = [:]
        for rest in history.rests {
            for (name, record) in rest.nodes.sorted(by: { $0.key < $1.key }) {
                guard let holder = history.holder(of: record, at: rest.at) else {
                    throw history.breach(
                        .identity, at: rest.at, "\(name) is a process that never ran")
                }
                let before = tenures[name]
                if before?.process.number != holder.number { tenures[name] = (holder, rest.at) }
                // A person may have made the list forget all that it knew.
                if history.wasAsked("forget", about: name) { continue }
                let fault =
                    faultInSuccession(from: before?.process, to: holder, at: rest.at)
                    ?? faultInChoice(of: holder, record, at: rest.at)
                    ?? faultInDescription(of: holder, record, at: rest.at)
                    ?? faultInDrain(record, at: rest.at)
                if let fault {
                    throw history.breach(.identity, at: rest.at, "\(name) (\(holder.id)) \(fault)")
                }
                if record.notReady == nil, let other = usurper(of: holder, at: rest.at) {
                    throw history.breach(
                        .identity, at: rest.at, "\(name) is ready, and \(other.name) has its place")
                }
            }
        }
        for copy in history.published.distinctCommands where copy.action == "syncGroup" {
            try judgeSource(of: copy)
        }
    }

    private func faultInSuccession(
        from previous: ProcessHistory?, to holder: ProcessHistory, at now: Timestamp
    ) -> String? {
        guard let previous, previous.number != holder.number else { return nil }
        if holder.number < previous.number, !history.isContested(holder.name, at: now) {
            return "has got the name back from \(previous.id)"
        }
        return keepsName(previous, against: holder, at: now)
            ? "has taken the name from \(previous.id), which is heard" : nil
    }

    /// Whether a process was known to be heard when the other one came, and has been heard since.
    private func keepsName(
        _ process: ProcessHistory, against other: ProcessHistory, at now: Timestamp
    )
        -> Bool
    {
        guard history.plan.revealsTwins(process.name), process.isUndisturbed(until: now),
            let heard = process.heartbeats.first, let announced = other.announced
        else { return false }
        // After a takeover, a manager puts off its checks, and so notes a first heartbeat late.
        let rest = history.rest(before: announced).at
        return heard + (history.isCalm(before: rest) ? .zero : ClusterPlan.defaultLease) < rest
    }

    private func faultInChoice(
        of holder: ProcessHistory, _ record: PublishedNode, at now: Timestamp
    )
        -> String?
    {
        let latest = history.processes.last {
            $0.name == holder.name && $0.isAnnounced(before: now)
        }
        let isContested = history.isContested(holder.name, at: now)
        if record.isRivalRefused && !isContested { return "has refused a restart" }
        guard let latest, latest.number != holder.number else { return nil }
        guard history.plan.revealsTwins(holder.name) else { return "is older than \(latest.id)" }
        guard latest.isUndisturbed(until: now) else { return nil }
        if !isContested, holder.last(of: .down, before: now) != nil, !record.isUp,
            history.isCalm(before: now)
        {
            return "is down, and keeps the name from \(latest.id)"
        }
        return record.rival.map(latest.matches) == true
            ? nil : "does not name its rival \(latest.id)"
    }

    private func faultInDescription(
        of holder: ProcessHistory, _ record: PublishedNode, at now: Timestamp
    ) -> String? {
        if history.plan.dialect.statesLabels, record.labels != ["pod": holder.id] {
            return "has the labels of another process"
        }
        let report = holder.last(of: .up, .down, before: now).flatMap {
            $0.kind == .down ? $0.at : nil
        }
        if let report, record.isUp, !holder.heartbeats.contains(where: { $0 >= report && $0 < now })
        {
            return "counts as up after its nodeDown"
        }
        if report == nil, !record.isUp, !history.plan.isWatched(holder.name) {
            return "counts as down, and no nodeDown says so"
        }
        let isLeaving = holder.last(of: .up, .leaving, before: now)?.kind == .leaving
        if record.isMember, isLeaving != (record.notReady == "leaving") {
            return isLeaving ? "has asked to leave in vain" : "counts as leaving"
        }
        let isUnready = holder.last(of: .ready, .unready, before: now)?.kind == .unready
        if record.notReady == "unready" && !isUnready { return "counts as unready" }
        let isFit = record.isMember && record.isUp && (record.isSynced || !history.plan.hasData)
        return record.notReady == nil && (isUnready || !isFit) ? "counts as ready" : nil
    }

    /// A drain belongs to the name, so it outlasts every process.
    private func faultInDrain(_ record: PublishedNode, at now: Timestamp) -> String? {
        guard record.notReady == nil || record.notReady == "drained" else { return nil }
        let last = history.requests.last {
            $0.node == record.node && $0.sent < now && $0.outcome == .completed
                && ["drain", "release"].contains($0.action)
        }
        let isDrained = last?.action == "drain"
        if isDrained == (record.notReady != nil) { return nil }
        return isDrained ? "is drained, and counts as ready" : "counts as drained"
    }

    /// A newcomer that is known to run at the address or on the disk of a dead process. A restart of another node can
    /// wait as a rival, and displaces nobody meanwhile.
    private func usurper(of process: ProcessHistory, at now: Timestamp) -> ProcessHistory? {
        guard let ended = process.ended else { return nil }
        let dialect = history.plan.dialect
        return history.processes.first { other in
            other.name != process.name && other.started >= ended && other.isUndisturbed(until: now)
                && other.isAnnounced(before: now)
                && (dialect.statesAddress && other.address == process.address
                    || history.plan.hasData && dialect.namesDisk && other.disk == process.disk)
                && history.processes.first { $0.name == other.name }?.number == other.number
        }
    }

    private func judgeSource(of copy: PublishedCommand) throws(ListBreach) {
        let window = history.window(of: copy)
        let isRight = history.possibleHolders(of: copy.source ?? "", in: window).contains {
            copy.address == (history.plan.dialect.statesAddress ? $0.address : nil)
                && usurper(of: $0, at: window.lowerBound) == nil
        }
        if !isRight { throw history.breach(.identity, copy, "the source is not at that address") }
    }
}
