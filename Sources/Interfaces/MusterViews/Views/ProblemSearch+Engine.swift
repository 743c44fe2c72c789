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
            guard state.tombstones[known.identity.store] == nil,
                known.removal != nil || state.changes[node]?.kind.isRemoval == true,
                let words = Messages.copiesLeaving(with: node, state)
            else { continue }
            add("\(node.text): \(words)", .notice)
        }
    }
}
