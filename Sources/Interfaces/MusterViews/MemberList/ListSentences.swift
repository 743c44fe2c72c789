internal import MusterList
internal import MusterModel

/// The events of a list of members in words, and the rules behind them.
enum ListSentences {
    static func sentence(_ event: DescribedListEvent) -> String {
        switch event {
        case .noted: "a repetition of this event will have no effect"
        case .ignored(let node, let kind, let why):
            "\(kind.rawValue) of \(node) has no effect: \(words(why))"
        case .cameUp(let up):
            "\(up.identity.node) is up" + (up.address.isEmpty ? "" : " at \(up.address)")
        case .wentDown(let node, let reason): "\(node) is down" + Narrator.quoted(reason)
        case .joinRequested(let node, _): "a request asks for \(node) as a member"
        case .joinAbandoned(let node): "the request for \(node) is given up"
        case .excluded(let node): "\(node) joins only by request from now on"
        case .copyOrdered(let command):
            "\(command.node) has to copy the data from \(command.action.otherNode?.text ?? "a member")"
        case .copyFailed(let node, let failure):
            Refusal.copyFailed(node, failure.count, failure.reason).sentence
                + "; the next attempt is at \(Messages.moment(failure.retryAt))"
        case .copyCancelled(let node, let why): "the copy to \(node) is cancelled: \(words(why))"
        case .dataGained(let node, .founded): "\(node) founds the cluster"
        case .dataGained(let node, .copied): "\(node) has copied the data"
        case .dataGained(let node, .adopted): "the data of \(node) counts as that of the cluster"
        case .dataLost(let node, let how): "\(node) needs a new copy: \(words(how))"
        case .memberAdded(let command): "\(command.node) is added" + version(of: command)
        case .memberRemoved(let command, let why):
            "\(command.node) is removed \(words(why))" + version(of: command)
        case .announced(let version): "the topic commands has all changes up to version \(version)"
        case .standing(let node, let change): sentence(change, of: node)
        case .raftReported(let node):
            "changes are suspended: " + Refusal.raftReported(node).sentence
        case .confirmed: "the list of members is confirmed"
        }
    }

    private static func sentence(_ change: StandingChange, of node: NodeID) -> String {
        switch change {
        case .restated: "\(node) has changed what it says about itself"
        case .watched: "\(node) sends heartbeats, so its silence counts"
        case .saidReady: "\(node) says that it is ready"
        case .saidUnready(let reason): "\(node) says that it is not ready" + Narrator.quoted(reason)
        case .rivalAppeared(let rival):
            "another process\(words(rival.mark)) starts with the name \(node), and waits"
        case .rivalRefused: "\(node) is still heard, so the other process does not get its name"
        case .rivalGone: "no other process waits for the name \(node)"
        case .displaced(let displacement):
            "\(displacement.newcomer(beside: node)) has the \(displacement.from.rawValue) of \(node), which is no source and not ready"
        case .reinstated: "\(node) is heard, and has its address and its disk again"
        case .dataUnconfirmed: "nothing confirms that \(node) has the data"
        case .copyUnconfirmed: "\(node) has copied data that nothing confirms"
        case .dataConfirmed: "the data of \(node) is confirmed"
        case .mayHaveNewestData: "\(node) may have writes that no running member has"
        case .drained(let drain):
            "\(node) is drained by \(drain.label), and gets no traffic until it is released"
        case .drainEnded: "a drain of \(node) has ended"
        case .replacementRequested(let replacement):
            "\(node) is removed as soon as \(replacement.successor) is a member"
        case .replacementEnded: "the replacement of \(node) is given up"
        }
    }

    /// What tells a process from others, as a part of a sentence. It is empty, or begins with a space.
    static func words(_ mark: ProcessMark) -> String {
        let parts = [
            mark.process.map { "called \($0)" }, mark.address.isEmpty ? nil : "at \(mark.address)",
            mark.store.map { "on the disk \($0)" },
        ]
        return parts.compactMap { $0.map { " " + $0 } }.joined()
    }

    static func sentence(_ event: LifecycleEvent) -> String {
        switch event.kind {
        case .nodeUp: "\(event.node) is reported as up"
        case .nodeDown: "\(event.node) is reported as down"
        case .nodeLeaving: "\(event.node) asks to be removed"
        case .nodeReady: "\(event.node) says that it is ready"
        case .nodeUnready: "\(event.node) says that it is not ready" + Narrator.quoted(event.reason)
        case .synced: "\(event.node) has finished its copy"
        case .syncFailed: "\(event.node) could not copy the data" + Narrator.quoted(event.reason)
        }
    }

    /// What a request means in such a cluster.
    static func asked(_ action: Request.Action) -> String {
        switch action {
        case .add(let node, .voter, _, _): "add \(node)"
        case .adopt(let node?): "adopt the data of \(node)"
        case .adopt(nil): "confirm the list of members"
        case .drain(let node): "drain \(node)"
        default: Messages.asked(action)
        }
    }

    /// The rule behind any event of such a cluster, except for refusals; nil if it needs no explanation.
    static func rule(_ event: Event, _ values: Messages.Values) -> String? {
        switch event {
        case .list(.dataGained(_, .founded)): "the first node founds the cluster; rule 10.1"
        case .list(.copyOrdered):
            "a node copies the data before it counts" + values.of(\.sync) + "; rule 10.2"
        case .list(.copyFailed), .list(.copyCancelled(_, .sourceGone)):
            "a copy is repeated with the next source; rule 10.4"
        case .removal(.scheduled), .list(.memberRemoved(_, .silence)):
            "a member is removed when it has been down for the whole delay"
                + values.of(\.removalDelay) + "; rule 10.5"
        case .node(.down):
            "a node that is silent for \(Policy.downLeases) leases is down" + values.of(\.lease)
                + "; rule 10.5"
        case .list(.standing(_, let change)): rule(change)
        case .list(.ignored): "late and repeated events have no effect; rule 10.9"
        default: nil
        }
    }

    private static func rule(_ change: StandingChange) -> String? {
        switch change {
        case .watched: "a node that has sent a heartbeat is down when it stops that; rule 10.5"
        case .rivalAppeared, .rivalRefused:
            "a name belongs to the process that is still heard; rule 10.13"
        case .displaced, .reinstated: "an address and a disk belong to one running node; rule 10.14"
        case .dataUnconfirmed, .copyUnconfirmed:
            "a node that restarts and says nothing about its disk may have lost the data, which its copies then lack too; rule 10.16"
        case .drained: "a drain does not expire, and outlasts a leave; rule 10.19"
        case .replacementRequested: "the old member goes when the new one has the data; rule 10.20"
        case .mayHaveNewestData: "only a person gives up the member that has run last; rule 10.17"
        case .restated, .saidReady, .saidUnready, .rivalGone, .dataConfirmed, .drainEnded,
            .replacementEnded:
            nil
        }
    }

    /// Why a member was removed, as the end of a sentence.
    static func words(_ why: Tombstone.Reason) -> String {
        switch why {
        case .leave: "because it asked for that"
        case .silence: "because it stayed down"
        case .request, .external, .replaced: "by request"
        }
    }

    private static func version(of command: Command) -> String {
        command.version.map { " (version \($0))" } ?? ""
    }

    private static func words(_ why: IgnoreReason) -> String {
        switch why {
        case .unknownNode: "the node has not been reported as up"
        case .otherProcess:
            "it is about another process or an earlier start; a disk that was rolled back needs a new id"
        case .endedProcess: "that process has ended; a new one needs a new start or process name"
        case .outdated: "the log has a later event about the node"
        case .nothingNew: "that was known"
        case .noOpenCopy: "no copy is open"
        case .otherCommand: "it names another command than the open copy"
        }
    }

    private static func words(_ why: CopyEnd) -> String {
        switch why {
        case .sourceGone: "its source is down, removed or without the data"
        case .sourceRestarted: "its source has started again"
        case .targetGone: "the node is down or leaves"
        case .targetRestarted: "the node has started again"
        case .request: "somebody asked for that"
        case .suspended: "changes are suspended"
        }
    }

    private static func words(_ how: DataLoss) -> String {
        switch how {
        case .otherDisk: "it has another disk"
        case .blank: "its disk is blank"
        case .request: "a request has given up its data"
        }
    }
}
