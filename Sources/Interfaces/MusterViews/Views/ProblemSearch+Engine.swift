internal import MusterCore
internal import MusterModel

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
        var short: [ProtectedGroups] = []
        for (node, known) in state.nodes where state.tombstones[known.identity.store] == nil {
            if known.liveness == .up {
                short += known.inventory?.protected.filter { $0.copies.count < $0.needed } ?? []
            }
            guard known.removal != nil || state.changes[node]?.kind.isRemoval == true,
                let words = Messages.copiesLeaving(with: node, state)
            else { continue }
            add("\(node.text): \(words)", .notice)
        }
        short.removeAll(where: \.belongsToEngine)
        if short.isEmpty { return }
        add(
            "too few copies of these protected groups keep up: \(short.named)", .notice
        )
    }
}
