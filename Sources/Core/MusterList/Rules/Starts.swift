import MusterValues

/// What does a `nodeUp` mean that counts?
///
/// It is news from the running process, a rival for the name, or a start. A new process does not know the open
/// copies to and from the node, and may have other data than a request has given up.
enum Starts {
    /// - Parameter isNew: whether the list has not known the node.
    static func announce(
        _ event: LifecycleEvent, at place: LogPlace, isNew: Bool, _ draft: inout NodeDraft
    ) {
        if !isNew, let profile = restatement(event, of: draft.node) {
            return draft.record(.restated(profile))
        }
        if Rivals.mustWait(event, for: draft.node, draft.policy) {
            return Rivals.enter(event, at: place, &draft)
        }
        let order = EventOrder(event, at: place, draft.list)
        let statements = order.laterStatements(afterWaitingFor: nil)
        begin(event, rivalHeard: nil, followedBy: statements, &draft)
    }

    /// Makes the announced process the node.
    ///
    /// - Parameter rivalHeard: when it was last known to run, if it has waited as a rival. It may have died since.
    static func begin(
        _ event: LifecycleEvent, rivalHeard: Timestamp?,
        followedBy statements: [LifecycleEvent.Kind],
        _ draft: inout NodeDraft
    ) {
        let before = draft.node
        draft.record(.cameUp(profile(of: event, draft)))
        if before.rival?.mark.relation(to: event.mark) == .same { draft.record(.rivalGone) }
        if before.removal != nil { draft.record(.removalCancelled(why: .heard)) }
        draft.endJoin(.targetRestarted, .ended(draft.name, .nodeRestarted))
        DataTrust.noteStart(event, of: before, &draft)
        draft.cancelCopiesFromNode(.sourceRestarted)
        if let rivalHeard {
            Displacements.claim(afterWaiting: rivalHeard, for: before, &draft)
        } else {
            Displacements.claim(&draft)
        }
        for kind in statements { Lifecycle.take(kind, reason: "", &draft) }
        Joins.advance(&draft)
    }

    /// The new profile of a running process that says nothing new about its data or its place; nil otherwise.
    private static func restatement(_ event: LifecycleEvent, of node: ListedNode) -> NodeProfile? {
        guard node.liveness == .up, !node.isLeaving,
            event.mark.namesSameProcess(as: node.profile.mark),
            !(event.blank == true && node.isSynced),
            !DataTrust.confirms(event, node)
        else { return nil }
        let profile = node.profile.after(event)
        return profile.mark == node.profile.mark && profile.blank == node.profile.blank
            ? profile : nil
    }

    private static func profile(of event: LifecycleEvent, _ draft: NodeDraft) -> NodeProfile {
        var profile = draft.node.profile.after(event)
        if draft.node.departure != nil { profile.lease = event.lease }
        // Rule 10.3: the disk of another member has data, whatever the event says.
        let isOfMember = draft.list.index.onDisk[profile.store].contains {
            $0 != draft.name && draft.list.nodes[$0]?.isSynced == true
        }
        let keepsOwnData = draft.node.isSynced && profile.store == draft.node.profile.store
        if isOfMember && !keepsOwnData { profile.blank = false }
        return profile
    }
}
