internal import MusterModel

// Keeps the times at which conditions began, for the findings.
//
// After an event that can begin or end a condition, the condition is tested. It gets the time of the decision
// if it is new, keeps its time if it lasts, and loses its time if it has ended.

extension ClusterState {
    mutating func updateOnsets(after event: Event) {
        switch event {
        case .cluster(.policyConfigured):
            for node in nodes.keys { updateOnsets(of: node) }
            for group in groups.keys { updateOnset(of: group) }
        case .node(.started), .node(.leaveAnnounced), .node(.identityConflict),
            .node(.conflictEnded),
            .node(.spaceObserved), .node(.inventoryChanged), .change(.started):
            if let node = event.subject.node { updateOnsets(of: node) }
        case .group(.configurationObserved), .group(.desiredChanged), .group(.replicasAsked):
            if let group = event.subject.group { updateOnset(of: group) }
        default: break
        }
    }

    /// Counts the election that has led to a new term, unless the earlier leader was held or the group is being changed.
    mutating func countElection(in group: GroupID, term: Term) {
        guard let (leader, earlierTerm) = groups.look(group, { ($0.leader, $0.term) }), let leader,
            term > earlierTerm, !isHeld(leader, at: at), seats.of(group).isEmpty
        else { return }
        groups.update(group) { [at, lease] in
            $0.elections = ElectionSeries(at: at, after: $0.elections, lease: lease)
        }
    }

    private mutating func updateOnset(of group: GroupID) {
        guard let count = groups[group]?.configuration?.voterCount else { return }
        let isShort = count < votersWanted(in: group)
        groups.update(group) { [at] in
            $0.tooFewVotersSince = isShort ? $0.tooFewVotersSince ?? at : nil
        }
    }

    private mutating func updateOnsets(of node: NodeID) {
        let percent = policy?.diskUseRelieved
        nodes.update(node) { [at] in $0.updateOnsets(at: at, nearlyFullPercent: percent) }
    }
}

extension NodeState {
    /// Sets the times that only the event itself can tell.
    mutating func recordOnsets(of event: NodeEvent, at now: Timestamp) {
        var times = onsets ?? NodeOnsets()
        switch event {
        case .problemsChanged(_, let list): times.recovery = list.isEmpty ? now : nil
        case .suspected(_, let lastHeard, _), .down(_, let lastHeard, _): times.silence = lastHeard
        case .returned, .started: times.silence = nil
        default: return
        }
        store(times)
    }

    fileprivate mutating func updateOnsets(at now: Timestamp, nearlyFullPercent: UInt32?) {
        func track(_ onset: inout Timestamp?, if holds: Bool) { onset = holds ? onset ?? now : nil }

        let protected = inventory?.protected ?? []
        let (ofEngine, ofUsers) = (
            protected.filter { $0.belongsToEngine }, protected.filter { !$0.belongsToEngine }
        )
        let isNearlyFull =
            if let space, let nearlyFullPercent {
                space.used > space.bytes(percent: nearlyFullPercent)
            } else { false }
        var times = onsets ?? NodeOnsets()
        track(&times.leaving, if: leaving)
        track(&times.conflict, if: conflict != nil)
        track(&times.nearlyFullDisk, if: isNearlyFull)
        track(&times.unplacedCopies, if: ofUsers.contains { $0.hasUnplacedCopies })
        track(&times.laggingCopies, if: ofUsers.contains { !$0.behind.isEmpty })
        track(&times.unprovedCopies, if: ofUsers.contains { $0.lacksProof })
        track(&times.missingEngineMember, if: ofEngine.contains { !$0.behind.isEmpty })
        track(&times.smallEngineGroup, if: ofEngine.contains { !$0.canSpareMember })
        store(times)
    }

    private mutating func store(_ times: NodeOnsets) {
        onsets = times == NodeOnsets() ? nil : times
    }
}

extension GroupState {
    /// Notes what is new in the configuration that is about to replace the present one.
    mutating func recordOnsets(of new: Configuration, at now: Timestamp) {
        if configuration?.voterCount != new.voterCount { voterCountSince = now }
        if new.members.contains(where: { !has($0.node) }) { newestMemberSince = now }
    }
}

extension GroupState.Configuration {
    fileprivate var voterCount: Int { members.count { $0.role == .voter } }
}
