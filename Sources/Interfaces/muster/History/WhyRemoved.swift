import MusterCommandLine
import MusterJournal
import MusterModel
import MusterState
import MusterViews
import MusterWire

/// The first line of `why` for a removed node: when it was removed, by whom, and why.
struct WhyRemoved {
    let node: NodeID
    let state: ClusterState
    /// Decisions about the node, oldest first.
    let entries: [HistoryEntry]

    /// Nil for a node that is a member, is joining, or was never removed.
    var sentence: String? {
        // Remaining steps of a removal, such as stopping the server, do not change the answer.
        let isComing = state.changes[node].map { !$0.kind.isRemoval } ?? false
        if state.isMember(node) || isComing { return nil }
        let stores = state.tombstones.filter { $0.value.node == node }
        guard let last = stores.max(by: { $0.value.at < $1.value.at })?.value else { return nil }
        return "\(node.text) was removed at \(Messages.moment(departure(before: last.at))) "
            + reason(last) + returnByOtherMeans(after: last.at) + runningAgent
    }

    /// A disk keeps its tombstone if somebody adds it by hand, so its next removal has no record of its own.
    private func returnByOtherMeans(after removal: Timestamp) -> String {
        let addition = entries.last { entry in
            entry.decision.events.contains {
                guard case .group(.driftDetected(_, let appeared, _, _)) = $0 else { return false }
                return appeared.contains(node)
            }
        }
        guard let moment = addition?.decision.at, moment > removal else { return "" }
        return
            "; it was added again outside of Muster at \(Messages.moment(moment)), and has left again since"
    }

    /// The end of the sentence; empty if no agent runs under the node's name.
    private var runningAgent: String {
        guard let known = state.nodes[node], known.agent.isHeard else { return "" }
        return state.tombstones[known.identity.store] == nil
            ? "; an agent with that name now runs on another disk, and is not a member"
            : "; its agent still runs"
    }

    /// When the node left its last group. Its change may have ended much later.
    private func departure(before end: Timestamp) -> Timestamp {
        if let exit = exitByOtherMeans(before: end) { return exit }
        let begin = changes.last { $0.entry.decision.at <= end }?.entry.decision.at ?? end
        let left = entries.last { entry in
            (begin...end).contains(entry.decision.at)
                && entry.decision.events.contains {
                    if case .step(.done(node, _, .remove, _)) = $0 { true } else { false }
                }
        }
        return left?.decision.at ?? end
    }

    private func reason(_ tombstone: Tombstone) -> String {
        let by = author(before: tombstone.at).map { author in
            "by \(author.name)" + (author.reason.isEmpty ? "" : ": \"\(author.reason)\"")
        }
        switch tombstone.reason {
        case .request: return by ?? "by a request"
        case .leave:
            let reason = last { event -> String? in
                if case .node(.leaveAnnounced(node, let reason)) = event { reason } else { nil }
            }
            return "because it asked to be removed"
                + (reason?.unlessEmpty.map { ": \"\($0)\"" } ?? "")
        case .silence where exitByOtherMeans(before: tombstone.at) != nil:
            return "in the engine itself, not by Muster, while it was silent"
        case .silence:
            let heard = last { event -> Timestamp? in
                if case .node(.down(node, let heard, _)) = event { heard } else { nil }
            }
            return (by ?? "by Muster") + ", because it was silent"
                + (heard.map { ", last heard at \(Messages.moment($0))" } ?? "")
        case .replaced:
            let change = changes.last { $0.change.kind == .replace }?.change
            let cause =
                change?.reason == .silence ? "it was silent; it was replaced" : "it was replaced"
            return (by ?? "by Muster") + ", because \(cause)"
                + (change?.newcomer.map { " by \($0.node.text)" } ?? "")
        case .external: return "in the engine itself, not by Muster"
        }
    }

    /// When somebody else took the node out of its last group; nil if Muster did that.
    private func exitByOtherMeans(before end: Timestamp) -> Timestamp? {
        for entry in entries.reversed() where entry.decision.at <= end {
            for event in entry.decision.events.reversed() {
                switch event {
                case .group(.driftDetected(_, _, let vanished, _)) where vanished.contains(node):
                    return entry.decision.at
                case .step(.done(node, _, .remove, _)), .node(.down(node, _, _)),
                    .node(.joined(node)):
                    return nil
                default: continue
                }
            }
        }
        return nil
    }

    private func last<Value>(_ value: (Event) -> Value?) -> Value? {
        entries.reversed().lazy.flatMap { $0.decision.events.reversed() }.compactMap(value).first
    }

    private var changes: [(entry: HistoryEntry, change: Change)] {
        entries.flatMap { entry in
            entry.decision.events.compactMap { event in
                guard case .change(.started(let change, _)) = event, change.node == node,
                    change.kind.isRemoval || change.kind == .replace
                else { return nil }
                return (entry, change)
            }
        }
    }

    /// Who has requested the removal; nil if nobody has.
    private func author(before moment: Timestamp) -> RequestAuthor? {
        guard let last = changes.last(where: { $0.entry.decision.at <= moment }),
            last.change.principal != nil
        else { return nil }
        var authors = RequestAuthors()
        for entry in entries where entry.sequence < last.entry.sequence {
            _ = authors.author(of: entry.decision)
        }
        return authors.author(of: last.entry.decision)
    }
}
