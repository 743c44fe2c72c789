internal import MusterAllocator
internal import MusterModel
internal import MusterState

extension Messages {
    /// Why a node gets no replicas now, as a sentence; nil if it can get some, or was removed.
    ///
    /// - Parameter host: the node as placement sees it; nil if it is no member.
    static func unavailability(
        of node: NodeID, _ host: Placement.Host?, _ state: ClusterState, at now: Timestamp
    ) -> String? {
        guard let host else {
            return state.membership(of: node) == .removed ? nil : "\(node.text) is no member yet"
        }
        guard !host.canReceiveReplicas, let known = state.nodes[node] else { return nil }
        let why =
            if known.drained != nil {
                "is drained"
            } else if !known.agent.isHeard {
                "is \(known.liveness.rawValue)"
            } else if known.role != .voter {
                "has the role \(known.role.rawValue)"
            } else if state.disk(of: known).missingEntries != nil {
                "has lost entries"
            } else if !host.mayKeepReplicas {
                "is leaving"
            } else if state.isHeld(node, at: now) {
                "is held"
            } else if state.isFlapping(node, at: now) {
                "has lost contact too often"
            } else if known.stopAnnounced {
                "has announced its stop"
            } else if known.conflict != nil {
                "runs twice"
            } else if known.problems.contains(where: \.code.isTrouble) {
                "reports a problem"
            } else {
                "has the data of another cluster"
            }
        return "\(node.text) \(why)"
    }

    /// A disk that stays nearly full after the moves in progress.
    static func fullDisk(of node: NodeID, _ space: DiskSpace) -> String {
        "the disk of \(node.text) is nearly full: \(byteCount(space.free)) of \(byteCount(space.total)) are free; "
            + "its replicas move if their sizes are known and other nodes have room"
    }

    /// What a node has failed to do, and why.
    static func failures(
        of node: NodeID, _ distrust: PlacementFailures, to what: String = "get a replica"
    )
        -> String
    {
        let often = distrust.count > 1 ? ", \(distrust.count) times in a row" : ""
        return "\(node.text) could not \(what)\(often): \(sentence(distrust.refusal))"
    }

    /// The end of a sentence about one group that stands for others, too; empty if there are none.
    static func likewise(_ others: [GroupID]) -> String {
        if others.isEmpty { return "" }
        let count = others.count == 1 ? "1 more group" : "\(others.count) more groups"
        return "; the same applies to \(count): \(brief(others.map(\.text)))"
    }

    /// The first three items, and the number of the others.
    static func brief(_ items: [String]) -> String {
        items.prefix(3).joined(separator: ", ")
            + (items.count > 3 ? ", and \(items.count - 3) more" : "")
    }
}
