package import MusterModel

// Rule 1.10: a request can make the cluster adopt the data of another engine cluster, such as a restored backup. These
// queries describe the state afterwards.

extension ClusterState {
    /// The members that do not count any more if the cluster accepts that identity: they have other
    /// data, or have not reported the identity of their data.
    package func members(without identity: EngineIdentity) -> [NodeID] {
        nodes.filter { isMember($0) && $1.engine != identity }.map(\.key)
    }

    /// Whether nothing but its identity is known of the cluster, and no living node has its data. An
    /// agent that watched the wrong server may have been the first to name the identity.
    package var hasNoGroupsAndNoLiveData: Bool {
        engine != nil && groups.isEmpty && !isOwnDataAlive
    }

    /// Whether a node that never reported the identity of its data still has the data from before the
    /// last acceptance: it has not started since, and no living node has the accepted data.
    package func hasOnlyEarlierData(_ known: NodeState) -> Bool {
        guard let engineSince, known.engine == nil, known.started < engineSince else {
            return false
        }
        return !isOwnDataAlive
    }

    private var isOwnDataAlive: Bool {
        nodes.hasValue { $0.engine == engine && $0.liveness == .up }
    }

    /// Whether the cluster has accepted other data, and some group has not been reported since.
    package var isUnseenSinceAcceptance: Bool {
        engineSince != nil && !unseenGroups.isEmpty
    }

    /// The groups that nobody has reported since the cluster accepted other data.
    package var unseenGroups: [GroupID] { unusualGroups { $0.isUnseen } }

    /// Whether the node left its groups because the cluster accepted other data. The node still has the
    /// earlier data, so it is neither stopped nor cleared.
    ///
    /// A node that never reported an identity has the earlier data if it has not started since, unless
    /// it is empty.
    package func isLeftBehind(_ known: NodeState) -> Bool {
        guard let engineSince, let tombstone = tombstones[known.identity.store],
            !known.blank || !known.groups.isEmpty
        else { return false }
        return tombstone.reason == .external && tombstone.at >= engineSince
            && (known.engine.map { $0 != engine } ?? (known.started < engineSince))
    }

    /// The refusal if the node has the data that the cluster had before. Unlike `refusalIfForeignData`,
    /// this does not need the node to report the identity of its data.
    package func refusalIfEarlierData(_ known: NodeState) -> Refusal? {
        isLeftBehind(known) ? Refusal.earlierData(known.identity.node) : nil
    }

    /// The refusal if the node gets no commands for its servers, even by request: its name is used twice,
    /// or its disk has foreign data or has lost entries.
    package func refusalIfIdentityIsInvalid(_ known: NodeState) -> Refusal? {
        if let conflict = known.conflict { return conflict }
        if let foreign = refusalIfForeignData(known) { return foreign }
        guard let lostEntries = known.regressed else { return nil }
        // A removed disk can be cleared, unless somebody has made it a member again.
        let isOut = tombstones[known.identity.store] != nil && !isMemberOnItsDisk(known.identity)
        return isOut ? nil : lostEntries
    }
}

extension ConfigurationVersion {
    /// Lower than every version that an engine reports.
    static let unseen = ConfigurationVersion(term: Term(0), index: LogIndex(0))
}

extension GroupState {
    /// Whether nobody has reported the group since the cluster accepted other data. Not inlined:
    /// the optimizer of Swift 6.3.1 crashes on this comparison within a borrowed value.
    @inline(never)
    fileprivate var isUnseen: Bool { leader == nil && configuration?.version == .unseen }
}
