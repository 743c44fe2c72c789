package import MusterModel

// Section 6: a group wants its observed members, amended by the seats of running changes. So what
// somebody changes by hand is wanted from then on, and a change that ends wants nothing any more.

extension ClusterState {
    /// The record of a change; nil if there is none.
    package func record(of owner: Seat.Owner?) -> Change? {
        switch owner {
        case .change(let node): changes[node]
        case .move(let group): groups.look(group) { $0.move?.change } ?? nil
        case nil: nil
        }
    }

    /// The change that asks for a seat. What an ended change has left counts as an automatic removal.
    package func record(of seat: Seat) -> Change {
        record(of: seat.owner)
            ?? Change(
                kind: .remove, node: seat.node, store: seat.store, reason: .policy, principal: nil,
                requests: [], role: .voter, groups: .all, overrides: [], began: seat.step.since,
                correlation: "")
    }

    /// Whether a seat is wanted, is not reality yet, and has not failed.
    package func isOpen(_ seat: Seat) -> Bool {
        if seat.isDone || seat.step.hasFailed { return false }
        guard case .change(let node)? = seat.owner else {
            return seat.owner != nil || seat.isCleanup
        }
        return seat.want == .givenUp
            || changes.look(node) { $0.isRunning } ?? false
    }

    /// The seats of nodes that a change is still bringing into a group, or to their role there.
    package var comingSeats: [Seat] {
        seats.all.filter { seat in
            // A node that replaces itself is out of its groups while its disk is cleared.
            let returns = seat.want == .out && seat.instead == seat.node && seat.owner != nil
            return returns || seat.want.isEntry && isOpen(seat)
        }
    }

    /// Whether the planner judges the seat. It does so for every seat with a command in progress.
    package func isWorkedOn(_ seat: Seat) -> Bool { seat.step.hasCommand || isOpen(seat) }

    /// By how many voters the group grows when the seat becomes reality.
    package func gain(of seat: Seat) -> Int {
        if isVoter(seat.node, in: seat.group) { return seat.isExit ? -1 : 0 }
        return seat.want == .voter ? 1 : 0
    }

    /// Whether a server runs on that disk for some group: the node has announced data there, or one of
    /// its seats is past the start.
    package func isServing(_ who: Change.Newcomer) -> Bool {
        nodes.look(who.node) { $0.identity.store == who.store && $0.hasData } ?? false
            || seats.all.contains {
                $0.node == who.node && $0.store == who.store && $0.want.isEntry
                    && [.learner, .catchUp, .promote, .done].contains($0.step.name)
            }
    }
}
