package import MusterModel

// Section 6 of the rules: a *seat* says which role a change wants one node to have in one group.
// The wanted configuration of a group is its observed configuration with the seats applied. So
// Muster keeps no list of members that could conflict with a manual change.

extension ClusterState {
    /// The `Change` of a seat's owner; nil if there is no owner, or it has ended.
    package func owningChange(of owner: Seat.Owner?) -> Change? {
        switch owner {
        case .change(let node): changes[node]
        case .move(let group): groups.look(group) { $0.move?.change } ?? nil
        case nil: nil
        }
    }

    /// The change that owns the seat. If that change has ended, this returns a placeholder that
    /// describes an automatic removal.
    package func owningChange(of seat: Seat) -> Change {
        owningChange(of: seat.owner)
            ?? Change(
                kind: .remove, node: seat.node, store: seat.store, reason: .policy, principal: nil,
                requests: [], role: .voter, groups: .all, overrides: [], began: seat.step.since,
                correlation: "")
    }

    /// Whether the seat is still wanted, and its steps have neither finished nor failed.
    package func isInProgress(_ seat: Seat) -> Bool {
        if seat.isDone || seat.step.hasFailed { return false }
        guard case .change(let node)? = seat.owner else {
            return seat.owner != nil || seat.isCleanup
        }
        return seat.want == .givenUp
            || changes.look(node) { $0.isRunning } ?? false
    }

    /// The seats of nodes that are still being added to a group or promoted in it.
    package var seatsOfJoiningNodes: [Seat] {
        seats.all.filter { seat in
            // A node that rejoins with a cleared disk first leaves its groups. Include it, because
            // it will come back.
            let returns = seat.want == .out && seat.instead == seat.node && seat.owner != nil
            return returns || seat.want.isEntry && isInProgress(seat)
        }
    }

    /// Whether the planner has to evaluate the seat: the seat is unfinished, or a command for it is
    /// still in progress.
    package func needsPlanning(_ seat: Seat) -> Bool { seat.step.hasCommand || isInProgress(seat) }

    /// How the group's number of voters changes when the seat's steps are done: by -1, 0 or 1.
    package func changeInVoterCount(of seat: Seat) -> Int {
        if isVoter(seat.node, in: seat.group) { return seat.isExit ? -1 : 0 }
        return seat.want == .voter ? 1 : 0
    }

    /// Whether the node already runs a server on this disk, for any group. That is assumed if the
    /// node has reported data, or Muster has finished starting a server there.
    package func hasRunningServer(_ who: Change.NodeOnDisk) -> Bool {
        let hasClusterData = nodes.look(who.node) {
            // A server that has only run by itself has data too. Its start makes it join the others.
            let hasOnlyRunAlone = engine != nil && $0.engine == nil && $0.groups.isEmpty
            return $0.identity.store == who.store && $0.content.hasData && !hasOnlyRunAlone
        }
        return hasClusterData == true
            || seats.all.contains {
                $0.node == who.node && $0.store == who.store && $0.want.isEntry
                    && [.learner, .catchUp, .promote, .done].contains($0.step.name)
            }
    }
}
