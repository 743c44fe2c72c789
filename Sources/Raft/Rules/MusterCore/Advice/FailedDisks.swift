internal import MusterAllocator
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Which members cannot go on with their present disk, and which request clears it?
///
/// Protected groups may still list their copies on such a disk. Waiting never helps them, so the advice
/// names the groups that stand in the way.
struct FailedDisks: ComponentWithAllocator {
    private let adviser: Adviser

    init(_ adviser: Adviser) { self.adviser = adviser }

    var allocator: Allocator { adviser.allocator }

    /// Whether the disk has lost entries or all its data, or was removed and its server has rejoined by itself.
    func hasFailedDisk(_ node: NodeID) -> Bool {
        guard let nodeState = nodes[node] else { return false }
        if case .lostEntries = cluster.disk(of: nodeState) { return true }
        return cluster.hasRejoinedWithRemovedDisk(nodeState) || isMemberWithoutData(nodeState)
    }

    /// The replacement of the node by itself.
    func adviceToClearDisk(of node: NodeID) -> Advice {
        let plain = cluster.adviceToReplaceDisk(of: node)
        let isBlocked = adviser.refusal(of: plain)?.code.isAboutProtectedGroups == true
        return isBlocked ? adviceToClearDiskDespiteCopies(of: node) : plain
    }

    /// The same request, which accepts the harm to the groups with a copy on that disk. A node that cannot be
    /// replaced is removed instead, and so is a removed node that has only added itself again.
    func adviceToClearDiskDespiteCopies(of node: NodeID) -> Advice {
        if let nodeState = nodes[node], cluster.hasRejoinedWithRemovedDisk(nodeState),
            !cluster.isStillNeededAfterReturnOnReplacedDisk(nodeState)
        {
            let plain = Advice(.remove(node: node), to: "remove \(node.text) again")
            let removal = adviser.addingOverride(.protected, in: plain)
            if adviser.wouldBeAccepted(removal) { return removal }
        }
        let isReplaceable =
            strategy.replaces(node) || cluster.refusalIfLastCopiesAreMissing(on: node) != nil
        let request =
            isReplaceable
            ? cluster.adviceToReplaceDisk(of: node)
            : Advice(.remove(node: node), to: "remove \(node.text), whose disk has failed")
        return adviser.addingOverride(.protected, in: request)
    }

    /// Whether a member has restarted on the same disk but without its data, and is not catching up.
    /// This happens if the disk was rolled back to a time before the node joined.
    func isMemberWithoutData(_ nodeState: NodeState) -> Bool {
        let node = nodeState.identity.node
        // Require a restart on this disk. A node that has joined during its first run has data by
        // now, but its announcement still describes an empty disk.
        let hasRestartedOnThisDisk = nodeState.identity.start.value > 1
        // After a restart it may have joined too. Its agent has then sent a new list of groups, but
        // does not repeat that list when entries are applied.
        let hasJoinedSinceStart = nodeState.groupsVersion > 1 && !nodeState.groups.isEmpty
        // A server that answers again needs a moment to open its replicas.
        let isServerStarting =
            nodeState.onsets?.recovery.map { now - $0 <= cluster.lease } ?? false
        guard nodeState.agent.isHeard, cluster.nodeWithChange(blocking: node) == nil,
            hasRestartedOnThisDisk,
            now - nodeState.started > cluster.lease, !isServerStarting,
            cluster.isPlaced
                ? nodeState.problems.isEmpty
                : nodeState.content.wasEmptyAtStart && !hasJoinedSinceStart
        else { return false }
        func hasData(of group: GroupID) -> Bool {
            let selfReport = adviser.reports.groups[group]?.members[node]?.own
            return nodeState.listed(group)?.applied != nil
                || cluster.isPlaced && selfReport?.identity == nodeState.identity
                    && selfReport?.state != .stopped
        }
        // With replica placement, check each group, because a disk that was rolled back may have
        // some replicas and lack others.
        guard cluster.isPlaced || !nodeState.groups.map(\.group).contains(where: hasData) else {
            return false
        }
        return cluster.groups(of: node).contains { group in
            // A learner that is being added has no data yet.
            (cluster.isVoter(node, in: group) || seats[node, group] == nil)
                && cluster.isMember(nodeState.identity, of: group)
                && !hasData(of: group)
                && !cluster.inspection(evidence: adviser.reports, at: now).isHealthyMember(
                    node, in: group)
        }
    }
}
