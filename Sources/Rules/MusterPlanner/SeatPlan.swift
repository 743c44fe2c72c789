package import MusterModel
package import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// The next step of a seat: the first difference between what is wanted and the group's members. How
/// they came about makes no difference, so changes that are superseded, given up, tried again or made
/// by hand need no special rules.
package struct SeatPlan {
    private let seat: Seat
    /// Whether the effect of the seat's step was observed.
    private let isStepDone: Bool
    private let group: ObservedGroup

    /// - Parameter seat: a new one has the step `done`.
    package init(_ seat: Seat, _ group: ObservedGroup, isStepDone: Bool = false) {
        self.seat = seat
        self.group = group
        self.isStepDone = isStepDone
    }

    /// The next step; `done` if the seat is reality.
    package var next: Step.Name {
        let member = group.recorded.member(seat.node)
        let role = member?.isOn(seat.store) == true ? member?.role : nil
        switch seat.want {
        case .stopped: return isPast(.stop) ? .done : .stop
        case .blank: return isPast(.clear) ? .done : .clear
        case .leader: return isPast(.transfer) ? .done : .transfer
        case .givenUp:
            let isUseless = seat.step.name == .takeBack && group.isUselessVoter(seat)
            return role == .learner || isUseless ? .takeBack : .done
        case .demoted: return member?.role != .voter ? .done : exit == .transfer ? exit : .demote
        // A leader with a successor leads until its turn has come.
        case .out: return role == nil ? .done : seat.isDone && seat.instead != nil ? .remove : exit
        case .voter, .voterOrLearner:
            if member == nil || role != nil { return entry(as: role) }
            // Only a replacement removes the member on a lost disk.
            return seat.instead == seat.node ? exit : .done
        }
    }

    private var capabilities: Capabilities {
        group.capabilities(for: seat.node)
    }

    /// A leader hands its leadership over before it leaves, unless its removal does that.
    private var exit: Step.Name {
        group.leader?.node == seat.node && !capabilities.removesLeader ? .transfer : .remove
    }

    /// Rules 6.3 and 6.4.
    ///
    /// - Parameter role: its present one; nil if it is no member.
    private func entry(as role: MemberRole?) -> Step.Name {
        let capabilities = capabilities
        // A server that runs for other groups needs no start for this one.
        let runs =
            isPast(.start) || capabilities.sharesServer && group.cluster.isServing(seat.who)
        guard let role else {
            if capabilities.startsAfterAdd || runs { return .learner }
            return capabilities.seed == .external && !isPast(.seed) ? .seed : .start
        }
        let hasRole = role == .voter || seat.want == .voterOrLearner
        if seat.isDone && seat.instead == nil && hasRole { return .done }
        // The server of a member that was added by hand may not run yet.
        if !runs { return .start }
        if isPast(.catchUp) { return hasRole ? .done : .promote }
        // Rule 6.3: the vote of a member that this seat has added does not show that it has the data.
        return role == .voter && !seat.step.added ? .done : .catchUp
    }

    /// Whether a step is over. If the current step does not tell, the observed state of the node does.
    private func isPast(_ name: Step.Name) -> Bool {
        if seat.step.name == name { return isStepDone }
        if !name.isEntry { return false }
        let order: [Step.Name] =
            capabilities.startsAfterAdd
            ? [.learner, .start, .catchUp, .promote]
            : [.seed, .start, .learner, .catchUp, .promote]
        if let place = order.firstIndex(of: name), let here = order.firstIndex(of: seat.step.name) {
            return place < here
        }
        return name == .start && group.recorded.has(seat.node, on: seat.store)
            && group.isRunning(seat.node)
    }
}
