import MusterModel

// From what groups need to the moves that begin, with a reason for each one that does not.

extension Decider {
    /// What placement does for the groups that need something.
    struct Plan {
        var moves: Moves = []
        var waits: [(group: GroupID, wait: Wait)] = []
    }

    /// What a group needs.
    enum Need {
        case nothing
        case choice(Placement.Choice)
        /// It needs a change that cannot be chosen now.
        case wait(Wait)
    }

    /// Who would start the moves.
    enum Starter {
        case automation
        /// Automation looks for a move to propose, whatever its mode is.
        case proposal
        /// Nothing pauses for a person.
        case person
    }

    /// The nodes as the starter of moves sees them.
    func placement(for starter: Starter) -> Placement {
        var seen = placement
        if starter == .person { seen.endPauses() }
        return seen
    }

    /// A move in each group that needs a change, and that nobody else changes. Each sees those before it.
    ///
    /// - Parameter order: the places of the groups; nil: all.
    func plan(
        atMost limit: Int, in order: [Int]? = nil, _ starter: Starter,
        _ needed: (GroupID, borrowing GroupState, Placement) -> Need
    ) -> Plan {
        if limit <= 0 || order?.isEmpty == true { return Plan() }
        var (placement, plan) = (self.placement(for: starter), Plan())
        for index in order ?? Array(0..<groups.count) {
            if plan.moves.count == limit { break }
            let group = groups.keys[index]
            let need = groups.look(at: index) {
                $0.move == nil && $0.configuration != nil ? needed(group, $0, placement) : .nothing
            }
            switch need {
            case .nothing: continue
            case .wait(let wait): plan.waits.append((group, wait))
            case .choice(let choice):
                if let wait = obstacle(to: choice, in: group, starter) {
                    plan.waits.append((group, wait))
                } else if let move = move(choice, in: group) {
                    if starter != .person, let pause = pauseInSeries(before: .move(move, in: group))
                    {
                        plan.waits.append((group, pause))
                        continue
                    }
                    plan.moves.append((group, move))
                    placement.count(choice, bytes: groups.look(at: index) { $0.bytes })
                } else {
                    // The newcomer would be superseded at once, for example by a more urgent repair.
                    plan.waits.append((group, waitForTarget(in: group, placement)))
                }
            }
        }
        // Only the first wait for balance is shown, but each one ends at its time.
        for case .time(let moment) in plan.waits.map(\.wait.until) { wake(at: moment) }
        return plan
    }

    /// Why no move of the group may begin; nil if one may.
    private func obstacle(to choice: Placement.Choice, in group: GroupID, _ starter: Starter)
        -> Wait?
    {
        let changing = seats.of(group).filter {
            cluster.isOpen($0) || $0.step.outstanding?.command.require != nil
        }
        if let others = wait(forAnyOf: changing) { return others.wait }
        if starter == .automation, let still = placementStandstill,
            !(choice.old.map(isToBeEmptied) ?? false)
        {
            // A replica that has to leave its node stays there until somebody starts its move.
            guard case .request = still.until, choice.why == .lost else { return still }
            return Wait(still.reason, until: .person)
        }
        return starter == .person ? nil : pause(afterFailureOf: .move(group))
    }

}
