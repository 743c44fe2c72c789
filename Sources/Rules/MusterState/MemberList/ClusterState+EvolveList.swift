package import MusterModel

// The fold of a cluster with a `MemberList`.
extension ClusterState {
    /// Rule 10.6: whether so many members are not up that none is removed for that.
    package var hasOutage: Bool {
        guard let index = memberList?.index, index.absentCount > 0 else { return false }
        return policy?.sync == .copy
            ? index.absentCount * 2 > index.memberCount : index.absentCount == index.memberCount
    }

    /// Applies any event, and keeps the index of the list up to date.
    mutating func applyAndUpdateList(_ event: Event, id: CommandID) {
        guard let node = event.subject.node else { return apply(event, id: id) }
        let (old, hadOutage) = (ListIndex.Entry(nodes[node]), hasOutage)
        apply(event, id: id)
        let (new, now) = (ListIndex.Entry(nodes[node]), at)
        memberList?.index.replace(old, with: new, of: node)
        if hadOutage && !hasOutage { memberList?.outageEnd = now }
    }

    mutating func apply(_ event: ListEvent, id: CommandID) {
        let now = at
        switch event {
        case .noted(let digest):
            if memberList?.recentEvents.count == MemberList.recentEventsMax {
                memberList?.recentEvents.removeFirst()
            }
            memberList?.recentEvents.append(digest)
        case .cameUp(let up) where nodes[up.identity.node] == nil:
            nodes[up.identity.node] = NodeState(up, at: now)
            forgotten.removeAll { $0 == up.identity.node }
        case .dataGained(let node, let how) where how != .copied:
            let hadData = how == .adopted || nodes[node]?.blank == false
            memberList?.origin = hadData ? .adopted : .empty
        case .memberAdded(let command), .memberRemoved(let command, _):
            membershipVersion = command.version ?? membershipVersion
            memberList?.announcements.append(IssuedCommand(id: id, command: command, issued: now))
            if memberList?.origin == nil { memberList?.origin = .empty }
        case .announced(let version):
            memberList?.announcements.removeAll { $0.command.version ?? version <= version }
        case .raftReported(let node): memberList?.raftReport = .init(node: node, at: now)
        case .confirmed:
            memberList?.awaitsConfirmation = false
            memberList?.raftReport = nil
        case .ignored, .cameUp, .wentDown, .joinRequested, .joinAbandoned, .excluded, .copyOrdered,
            .copyFailed, .copyCancelled, .dataGained, .dataLost:
            break
        }
        if let node = event.node { nodes.update(node) { $0.apply(event, id: id, at: now) } }
    }

    /// Begins or ends the list, as the policy says.
    mutating func updateListAfterPolicyChange() {
        if hasMemberList == (policy?.membership == .events) { return }
        var list = MemberList()
        list.index = ListIndex(nodes)
        memberList = hasMemberList ? nil : list
    }

    /// Rule 10.10. Services may know later versions than the backup. The version becomes the log's time in
    /// microseconds, which no count of changes can have reached.
    mutating func distrustListAfterRestore() {
        guard var list = memberList else { return }
        let milliseconds = min(UInt64(clamping: at.milliseconds), .max / 2000)
        membershipVersion = max(membershipVersion.next, MembershipVersion(milliseconds * 1000))
        for target in list.index.copies.keys { nodes.update(target) { $0.listing.copy = nil } }
        list.awaitsConfirmation = true
        list.announcements = []
        list.index = ListIndex(nodes)
        memberList = list
    }
}
