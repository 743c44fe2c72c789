package import MusterModel
package import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Computes a node's next step by comparing its wanted role with the group's current members. The
/// comparison ignores how the group got there, so retries, cancellations and manual changes need no
/// special rules.
///
/// For example, n4 should vote. If it is a running learner, the next step is `catchUp`. If an
/// operator has already made it a voter, nothing is left to do.
package struct SeatPlan {
    private let seat: Seat
    /// Whether the effect of the seat's step was observed.
    private let isStepDone: Bool
    private let group: ObservedGroup

    /// - Parameter seat: the seat to plan for. A new seat has `done` as a placeholder for its step.
    package init(_ seat: Seat, _ group: ObservedGroup, isStepDone: Bool = false) {
        self.seat = seat
        self.group = group
        self.isStepDone = isStepDone
    }

    /// The next step; `done` if the node already has the wanted role.
    package var nextStep: Step.Name {
        let member = group.recordedState.member(seat.node)
        let role = member?.isOn(seat.store) == true ? member?.role : nil
        switch seat.want {
        case .stopped: return hasCompleted(.stop) ? .done : .stop
        case .blank: return hasCompleted(.clear) ? .done : .clear
        case .leader: return hasCompleted(.transfer) ? .done : .transfer
        case .givenUp:
            let votesWithoutData =
                seat.step.name == .takeBack && group.isSurplusVoterWithoutData(seat)
            return role == .learner || votesWithoutData ? .takeBack : .done
        case .demoted:
            return member?.role != .voter
                ? .done : firstStepToLeave == .transfer ? firstStepToLeave : .demote
        // A member that is being replaced starts with `remove`, not `transfer`, so that a leader
        // keeps leading until its successor is ready.
        case .out:
            return role == nil
                ? .done : seat.isDone && seat.instead != nil ? .remove : firstStepToLeave
        case .voter, .voterOrLearner:
            if member == nil || role != nil { return nextStepToJoin(as: role) }
            // The group still lists the node with a former disk. Only a replacement may remove that
            // member.
            return seat.instead == seat.node ? firstStepToLeave : .done
        }
    }

    private var capabilities: Capabilities {
        group.capabilities(for: seat.node)
    }

    /// `transfer` if the node leads and the engine cannot remove a leader directly; otherwise
    /// `remove`.
    private var firstStepToLeave: Step.Name {
        group.leader?.node == seat.node && !capabilities.removesLeader ? .transfer : .remove
    }

    /// Rules 6.3 and 6.4: the next step that brings the node into the group.
    ///
    /// - Parameter role: the node's current role in the group; nil if it is not a member.
    private func nextStepToJoin(as role: MemberRole?) -> Step.Name {
        let capabilities = capabilities
        // If the node has one server for all groups and that server is running, no start is needed.
        let isServerRunning =
            hasCompleted(.start)
            || capabilities.sharesServer && group.cluster.hasRunningServer(seat.who)
        guard let role else {
            if capabilities.startsAfterAdd || isServerRunning { return .learner }
            return capabilities.seed == .external && !hasCompleted(.seed) ? .seed : .start
        }
        let hasRole = role == .voter || seat.want == .voterOrLearner
        if seat.isDone && seat.instead == nil && hasRole { return .done }
        // The server of a member that was added manually may not run yet.
        if !isServerRunning { return .start }
        if hasCompleted(.catchUp) { return hasRole ? .done : .promote }
        // Rule 6.3: a node that Muster has added directly as a voter still has to catch up.
        return role == .voter && !seat.step.added ? .done : .catchUp
    }

    /// Whether the step `name` is already complete. That follows from the order of the steps or,
    /// for `start`, from a report that the server runs.
    private func hasCompleted(_ name: Step.Name) -> Bool {
        if seat.step.name == name { return isStepDone }
        if !name.isEntry { return false }
        let order: [Step.Name] =
            capabilities.startsAfterAdd
            ? [.learner, .start, .catchUp, .promote]
            : [.seed, .start, .learner, .catchUp, .promote]
        if let position = order.firstIndex(of: name),
            let currentPosition = order.firstIndex(of: seat.step.name)
        {
            return position < currentPosition
        }
        return name == .start && group.recordedState.has(seat.node, on: seat.store)
            && group.isRunning(seat.node)
    }
}
