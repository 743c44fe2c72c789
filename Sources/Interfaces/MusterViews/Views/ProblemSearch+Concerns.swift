internal import MusterCore
internal import MusterModel

extension ProblemSearch {
    /// Reports what does not end without a person, each cause once.
    mutating func checkConcerns() {
        let lists = verdicts.concernsByCause.filter { !isReported($0[0]) }
        if lists.isEmpty { return }
        let words = WaitWords(state, at: snapshot.now, named: cluster)
        for concerns in lists {
            let first = concerns[0]
            add(
                "\(name(first)) \(trouble(first, words))"
                    + Messages.likewise(concerns.dropFirst().compactMap(\.matter.group))
                    + Messages.help(advice(on: .concern(first.matter)), in: cluster),
                isForBalance(first) ? .notice : .trouble)
            if case .repeats = first.kind {
                found[found.count - 1].failingGroup = first.matter.group
            }
        }
    }

    /// Whether the problems of nodes and changes have a line about it.
    private func isReported(_ concern: Concern) -> Bool {
        switch concern.matter {
        case .removal(let node): return verdicts.obstacle(toRemovalOf: node) != nil
        case .change(let node):
            return state.changes[node]?.isStalled == true || state.nodes[node]?.conflict != nil
                || verdicts.obstacle(toRemovalOf: node) != nil
                || state.changes[node] == nil && state.wrongData(of: node) != nil
        case .liveness, .proposals, .seat, .dispute, .move, .replicas, .placement, .drain:
            return false
        }
    }

    private func isForBalance(_ concern: Concern) -> Bool {
        if case .repeats(let series) = concern.kind { series.aim == .balance } else { false }
    }

    private func name(_ concern: Concern) -> String {
        switch concern.matter {
        case .liveness, .placement: return "the cluster"
        case .removal(let node): return "the removal of \(node.text)"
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

    private func trouble(_ concern: Concern, _ words: WaitWords) -> String {
        let group = concern.matter.group
        let reason = concern.wait.map { words.sentence($0, in: group) } ?? ""
        switch concern.kind {
        case .needsPerson:
            guard case .dispute = concern.matter else { return "cannot go on: \(reason)" }
            return "cannot be changed: \(reason); restart the server of its leader"
        case .overdue(let since): return "is overdue since \(Messages.moment(since)): \(reason)"
        case .stuck: return "waits for something that does not go on either: \(reason)"
        case .repeats(let series):
            if case .repeated? = concern.wait?.reason { return "fails again and again: \(reason)" }
            return "fails again and again: \(words.failures(series, in: group))"
        }
    }
}
