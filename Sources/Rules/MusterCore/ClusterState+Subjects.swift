package import MusterModel
internal import MusterState

// Which subjects a manager evaluates, and when.

extension ClusterState {
    /// What to evaluate after an input or a report, in this order. After its own decisions, a manager
    /// continues with `subjects(after:)`.
    ///
    /// - Parameter heard: the groups of the report; nil: evaluate everything.
    package func subjects(heardOf heard: [GroupID]?) -> [Subject] {
        if hasOldSteps { return [.liveness] }
        var result: [Subject] = heard == nil ? [.liveness] : []
        let disputed = unusualGroups { $0.disputed != nil }
        result += disputed.filter { heard?.contains($0) ?? true }.map(Subject.seats)
        let requests = waiting.map { Subject.request($0.request.id) }
        guard case .some = policy else {
            nodes.eachValue {
                if $0.hasPermit || $0.missesLastCopies { result.append(.change($0.identity.node)) }
            }
            return result + requests
        }

        var ofNodes: [Subject] = []
        for (node, known) in nodes {
            if known.removal != nil && (heard == nil || isMember(node)) {
                result.append(.removal(node))
            }
            if changes.place(holding: node) != nil || known.hasPermit || known.missesLastCopies
                || known.needsAddressRepair || isCandidate(known, heard)
            {
                ofNodes.append(.change(node))
            }
        }
        // A member that was never heard has no node state. It can be removed, too.
        let others =
            changes.keys + seats.of(nil).map(\.node) + (heard == nil ? proposals : []).map(\.node)
        for node in others where !ofNodes.contains(.change(node)) { ofNodes.append(.change(node)) }
        result += busyGroups(heard) + ofNodes + requests
        if heard == nil && (isPlaced || !drains.isEmpty) { result.append(.placement) }
        return result
    }

    /// The groups with a seat that is not reality yet, or with a move.
    private func busyGroups(_ heard: [GroupID]?) -> [Subject] {
        var result: [Subject] = []
        for seat in heard.map({ $0.flatMap { seats.of($0) } }) ?? seats.all {
            guard let group = seat.group, !seat.isDone || seat.owner == .move(group),
                result.last != .seats(group)
            else { continue }
            result.append(.seats(group))
        }
        return result
    }

    /// Whether a node without a change may start one: it is up and no member, it wants to leave, its
    /// store was removed, or its store lost acknowledged entries. Automation promotes a member that
    /// should vote. It adds no member to another group.
    ///
    /// - Parameter heard: the groups that may need a change of it as a member; nil: all.
    private func isCandidate(_ known: NodeState, _ heard: [GroupID]?) -> Bool {
        guard known.liveness == .up, known.conflict == nil else { return false }
        let identity = known.identity
        if known.leaving || tombstones.look(identity.store, { !$0.stopped }) ?? false {
            return true
        }
        if known.regressed != nil && isMember(identity.node) { return true }
        if hasAddedItself(known) { return true }
        return !groups.isEmpty && !isMember(identity.node) || isChangeWanted(known, heard)
    }

    /// Whether the node is a member of a group with another store, or a learner that should vote.
    ///
    /// - Parameter heard: the groups that have to be considered; nil: all.
    private func isChangeWanted(_ known: NodeState, _ heard: [GroupID]?) -> Bool {
        let (node, store, role) = (known.identity.node, known.identity.store, known.role)
        if index.isKept {
            return role == .voter && tally(of: node).learns > 0 || isOnOtherDisk(node, than: store)
        }
        func wants(_ group: borrowing GroupState) -> Bool {
            group.member(node).map { !$0.isOn(store) || $0.role == .learner && role == .voter }
                ?? false
        }
        return heard?.contains { groups.look($0, wants) ?? false } ?? groups.hasValue(wants)
    }

    /// What to evaluate after the manager's own wake-ups have led to these events.
    ///
    /// If a cluster has only one change, and it has just started or issued a command, only the
    /// seats and the change itself can have other verdicts. Otherwise everything is evaluated.
    package func subjects(after events: [Event]) -> [Subject] {
        guard !isPlaced, changes.count == 1, waiting.isEmpty else { return subjects(heardOf: nil) }
        for event in events {
            switch event {
            case .command(.issued), .change(.started), .seats(.wanted), .step(.started): continue
            default: return subjects(heardOf: nil)
            }
        }
        let others = seats.of(nil).map(\.node).filter { $0 != changes.keys[0] }
        return busyGroups(nil) + (changes.keys + others).map(Subject.change)
    }
}
