package import MusterModel

extension ClusterState {
    /// The last recorded refusal of the node, if it still applies; nil otherwise.
    ///
    /// `NodeState.refused` is not cleared when its cause ends, so this function checks the cause
    /// again.
    package func refusalStillInEffect(of node: NodeID) -> Refusal? {
        guard let nodeState = nodes[node], let refused = nodeState.refused else { return nil }
        if hasMemberList {
            return nodeState.isCandidate || nodeState.leaving && isMember(node) ? refused : nil
        }
        if refused.code == .foreign {
            return refusalIfForeignData(nodeState) == nil ? nil : refused
        }
        // The health of a group has only kept a change from beginning.
        if changes[node] != nil, refused.group != nil, refused.code.remedy == .evidence {
            return nil
        }
        // If the node is neither a member nor part of a change, only refusals that prevent a join
        // still apply.
        if !isMember(node) && nodeWithChange(involving: node) == nil && !refused.code.canPreventJoin
        {
            return nil
        }
        // With automatic placement, a node may get no replica on its new disk.
        let isAdmittedWithNewDisk =
            refused.code == .storeChanged && nodeState.isAdmitted && !nodeState.missesLastCopies
        let isSettled =
            (isAdmittedWithNewDisk || isMemberWithCurrentDisk(nodeState.identity))
            && refusalIfMemberOnOtherDisk(nodeState.identity) == nil
            && !nodeState.leaving && !disk(of: nodeState).needsRejoin
        return isSettled ? nil : refused
    }

    /// The refusal if the node's disk has the wrong data, so that an operator has to clear the disk
    /// or adopt the data. Nil if the data is right, or Muster is replacing the disk.
    ///
    /// A node that is not a member is checked only if the cluster has no groups, and no node with
    /// the cluster's data is up, suspect or held.
    package func refusalIfWrongData(of node: NodeID) -> Refusal? {
        guard let nodeState = nodes[node], !nodeState.blank else { return nil }
        guard isMember(node) else {
            guard nodeState.agent.isHeard, DataAdoption(self).hasNoGroupsAndNoLiveData else {
                return nil
            }
            let mayNodeWithDataReturn = nodes.hasValue {
                $0.engine == engine && ($0.liveness == .suspect || $0.hold != nil)
            }
            return mayNodeWithDataReturn ? nil : refusalIfForeignData(nodeState)
        }
        if let foreign = refusalIfForeignData(nodeState) { return foreign }
        let isReplacing =
            isPlaced
            || changes[node]?.newcomer?.store == nodeState.identity.store
        return isReplacing ? nil : refusalIfMemberOnOtherDisk(nodeState.identity)
    }

    /// Whether the node is running again after its disk was removed or replaced, and needs an
    /// operator's request to rejoin.
    package func needsRequestToRejoin(_ node: NodeID) -> Bool {
        guard let nodeState = nodes[node], nodeState.agent == .works,
            !nodeState.leaving,
            !isMember(node), nodeWithChange(blocking: node) == nil,
            let last = newestTombstone(of: node)
        else { return false }
        let wasGivenUp = last.reason == .replaced || last.reason == .silence
        // Also count a node that returned shortly before its removal was recorded, while its
        // replacement was running.
        let returnedAroundRemoval = nodeState.returned.map {
            $0 + (policy ?? Policy()).catchUpTimeout > last.at
        }
        return nodeState.regressed != nil
            || wasGivenUp && (nodeState.started > last.at || returnedAroundRemoval == true)
    }
}

extension Refusal.Code {
    /// Whether a refusal with this code can prevent a node from joining.
    fileprivate var canPreventJoin: Bool {
        remedy == .person && self != .quorumLost || self == .learnerSlot
    }
}
