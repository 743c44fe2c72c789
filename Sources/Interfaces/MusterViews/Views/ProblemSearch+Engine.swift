internal import MusterCore
internal import MusterModel
internal import MusterState

extension ProblemSearch {
    /// Says which guarantees the engine lacks, and what happens to the groups that it places itself.
    mutating func checkEngine() {
        for (group, seen) in evidence.groups {
            guard let missing = seen.view?.view.missing, !missing.isEmpty,
                state.groups[group] != nil
            else { continue }
            add("group \(group.text) has weaker proofs: \(missing.sentence)", .notice)
            found[found.count - 1].place = (group, missing.sentence)
        }
        found += EngineGroupHealth.all(in: state).compactMap {
            $0.problem(in: state, at: snapshot.now)
        }
        found += CopyProblems(state).all
        for (node, known) in state.nodes {
            if let missing = state.refusalIfLastCopiesAreMissing(on: node) {
                let help = Messages.help(advice(on: .lastCopies(node)), in: cluster)
                let caution =
                    known.blank
                    ? ""
                    : ". Its server has run on the new disk, so first let clients fetch what it has "
                        + "received there"
                add(Messages.sentence(missing) + caution + help)
            }
            checkUnstartedServer(of: node, known)
            guard state.tombstones[known.identity.store] == nil,
                known.removal != nil || state.changes[node]?.kind.isRemoval == true,
                let words = Messages.copiesLeaving(with: node, state)
            else { continue }
            add("\(node.text): \(words)", .notice)
        }
    }

    /// Muster starts a server on a new disk with its first replica. If placement gives it none, the
    /// protected groups of its earlier disk would lack a copy for ever.
    private mutating func checkUnstartedServer(of node: NodeID, _ known: NodeState) {
        guard state.isServerDown(on: node), Problem.waitsForFirstReplica(node, state),
            !known.missesLastCopies, !state.isHeld(node, at: snapshot.now),
            state.changes[node] == nil, state.groups(of: node).isEmpty,
            !state.seats.all.contains(where: { $0.node == node })
        else { return }
        let waiting: [ProtectedGroups] = state.nodes.values.filter { $0.liveness == .up }
            .flatMap { $0.inventory?.protected ?? [] }
            .filter { !$0.belongsToEngine && $0.behind.contains(node) }
        if waiting.isEmpty { return }
        var requests = [Advice(.remove(node: node), to: "go on without \(node.text)")]
        if let group = state.groups.keys.first, let source = state.groups[group]?.voters.first {
            requests.insert(
                Advice(.move(group: group, from: source, to: node), to: "give it a replica"), at: 0)
        }
        let accepted = requests.filter {
            state.requestsLeading(to: $0, evidence: evidence, at: snapshot.healthTime) == [$0]
        }
        add(
            "\(node.text) has a new disk, and Muster starts its server only with its first replica; until "
                + "then, these protected groups lack a copy: \(waiting.named)"
                + Messages.help(accepted, in: cluster))
    }
}
