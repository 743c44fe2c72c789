internal import MusterCore
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

extension ProblemSearch {
    /// Reports what does not end without a person, each cause once.
    mutating func checkConcerns() {
        let lists = verdicts.stuckWorkByCause.filter { !isReported($0[0]) }
        if lists.isEmpty { return }
        let words = WaitWords(state, at: snapshot.now, named: cluster)
        for concerns in lists {
            let first = concerns[0]
            let servers = doubtfulServers(first)
            add(
                "\(name(first)) \(trouble(first, words))"
                    + (servers.isEmpty ? "" : "; \(Messages.checking(servers))")
                    + Messages.likewise(concerns.dropFirst().compactMap(\.workItem.group))
                    + Messages.help(advice(on: .stuckItem(first.workItem)), in: cluster),
                isForBalance(first) ? .notice : .trouble)
            found[found.count - 1].failing = failing(first)
            ask(for: servers.map(Handwork.checkServer))
            if case .dispute = first.workItem {
                ask(for: concerns.compactMap(\.workItem.group).map(Handwork.restartLeader))
            }
        }
    }

    /// The nodes whose servers a seat waits for: its own, or learners that keep their slots because they
    /// do not catch up.
    private func doubtfulServers(_ concern: StuckWork) -> [NodeID] {
        guard case .seat(let node, let group) = concern.workItem,
            let refusal = concern.wait?.refusal
        else { return [] }
        if refusal.code.isOfNewServer { return [node] }
        guard refusal.code == .learnerSlot, let seen = group.flatMap({ evidence.groups[$0] }) else {
            return []
        }
        return refusal.nodes.filter { learner in
            guard let member = seen.members[learner], member.caughtUpSince == nil else {
                return false
            }
            return member.progressed.map { snapshot.now - $0 > state.lease } ?? true
        }
    }

    private func failing(_ concern: StuckWork) -> Problem.Failing? {
        switch (concern.kind, concern.workItem) {
        case (.repeats, let workItem): workItem.group.map(Problem.Failing.moves)
        case (.fails, .seat(let node, let group)):
            state.seats[node, group].map { .step(node, since: $0.step.since) }
        case (.fails, _), (.needsPerson, _), (.overdue, _), (.stuck, _): nil
        }
    }

    /// Whether the problems of nodes and changes have a line about it.
    private func isReported(_ concern: StuckWork) -> Bool {
        switch concern.workItem {
        case .removal(let node): return verdicts.refusalBlockingRemoval(of: node) != nil
        case .change(let node):
            return state.changes[node]?.isStalled == true || state.nodes[node]?.conflict != nil
                || verdicts.refusalBlockingRemoval(of: node) != nil
                || state.changes[node] == nil && state.refusalIfWrongData(of: node) != nil
                || state.refusalIfLastCopiesAreMissing(on: node) != nil
        case .liveness, .proposals, .seat, .dispute, .move, .replicas, .placement, .drain, .hold,
            .request:
            return false
        }
    }

    private func isForBalance(_ concern: StuckWork) -> Bool {
        switch concern.kind {
        case .repeats(let series): series.aim == .balance
        case .fails:
            concern.workItem.group.flatMap { state.groups[$0]?.move }.map(AttemptSeries.Aim.init)
                == .balance
        case .needsPerson, .overdue, .stuck: false
        }
    }

    private func name(_ concern: StuckWork) -> String {
        switch concern.workItem {
        case .liveness, .placement: return "the cluster"
        case .removal(let node): return "the removal of \(node.text)"
        case .hold(let node): return "the hold of \(node.text)"
        case .request(let id): return "the request \(id.text)"
        case .drain(let node): return "the drain of \(node.text)"
        case .change(let node), .proposals(let node):
            var kind = state.changes[node]?.kind
            if case .repeats(let series) = concern.kind { kind = series.aim.kind }
            return kind.map { "the \(Messages.noun($0)) of \(node.text)" } ?? "node \(node.text)"
        case .seat(let node, let group):
            guard let seat = state.seats[node, group] else { return node.text }
            return "\(Messages.wish(seat))\(group.map { " \($0.text)" } ?? ""), but "
                + Messages.progress(seat.step.name)
        case .dispute(let group): return "group \(group.text)"
        case .move(let group), .replicas(let group):
            let giver = state.groups[group]?.repetition?.aim.node.map { " from \($0.text)" }
            return "the move of a replica of \(group.text)\(giver ?? "")"
        }
    }

    private func trouble(_ concern: StuckWork, _ words: WaitWords) -> String {
        let group = concern.workItem.group
        let reason = concern.wait.map { words.sentence($0, in: group) } ?? ""
        if case .dispute = concern.workItem { return Messages.dispute(reason) }
        switch concern.kind {
        case .needsPerson: return "cannot go on: \(reason)"
        case .overdue(let since): return "is overdue since \(Messages.moment(since)): \(reason)"
        case .stuck: return "waits for something that does not go on either: \(reason)"
        case .fails where concern.workItem == concern.workItem.group.map(WorkItem.replicas):
            return "fails again and again: \(reason)"
        case .fails(let times): return "has failed \(counted(times, "time")); remove the cause"
        case .repeats(let series):
            if case .repeated? = concern.wait?.reason { return "fails again and again: \(reason)" }
            return "fails again and again: \(words.failures(series, in: group))"
        }
    }
}

extension Refusal.Code {
    /// Whether a new member gets no further because of its server.
    var isOfNewServer: Bool {
        self == .catchUpTimeout || self == .notCaughtUp || self == .notHealthy
    }
}
