import MusterJournal
import MusterModel
import MusterViews

/// What `why` tells about a protected group: that its last copy went missing, and who gave it up.
struct WhyCopies {
    /// The name of the group. It may lack what the engine puts before a slash, such as the account.
    let name: String

    /// Whether the name is that of a protected group, and of no node or other group.
    func isMeant(in state: ClusterState) -> Bool {
        // No other name has a slash.
        name.contains("/")
            || state.nodes[NodeID(unchecked: name)] == nil
                && state.groups[GroupID(unchecked: name)] == nil
                && isNoted(in: state)
    }

    /// Whether the state has a note about the group, so that the journal has the story.
    private func isNoted(in state: ClusterState) -> Bool {
        state.nodes.values.contains { known in
            known.lastCopies.map {
                isAmong($0.missing + $0.givenUp) || $0.risks.groups.contains(name)
            }
                ?? false
        }
    }

    /// Whether the decision is a part of that story. A request that names the group has the reason.
    func concerns(_ entry: HistoryEntry) -> Bool {
        sentence(of: entry) != nil
            || entry.decision.events.contains { event in
                guard case .change(.started(let change, _)) = event else { return false }
                return change.riskedGroups.contains(where: isNamed)
            }
    }

    /// The answer from the newest such decision; nil if there is none.
    func answer(_ entries: [HistoryEntry], _ state: ClusterState) -> String? {
        guard let entry = entries.last(where: { sentence(of: $0) != nil }),
            let sentence = sentence(of: entry)
        else {
            return nil
        }
        let isMissed = entry.decision.events.contains {
            if case .node(.copiesMissed) = $0 { true } else { false }
        }
        let isOver = isMissed && !isNoted(in: state)
        return "at \(Messages.moment(entry.decision.at)), \(sentence)"
            + (isOver ? "; it is not missing any more" : "")
    }

    private func sentence(of entry: HistoryEntry) -> String? {
        for case .node(let event) in entry.decision.events {
            switch event {
            case .copiesGivenUp(let node, let waiver)
            where isAmong(waiver.disks) || waiver.risks.groups.contains(name):
                return CopyWords.givenUp(waiver, on: node)
            case .copiesMissed(let node, let disks) where isAmong(disks):
                return CopyWords.missing(disks, of: node)
            default: continue
            }
        }
        return nil
    }

    private func isAmong(_ disks: [LastCopies.Disk]) -> Bool {
        disks.flatMap(\.groups).flatMap(\.names).contains(where: isNamed)
    }

    private func isNamed(_ group: String) -> Bool { group == name || group.hasSuffix("/" + name) }
}
