import MusterModel
import MusterState
import MusterVerdicts

extension VotingGroup {
    /// What a component looks at, so many seconds after the group's reports.
    ///
    /// - Parameter change: alters the state first.
    func situation(after seconds: Int = 0, _ change: (inout ClusterState) -> Void = { _ in })
        -> Situation
    {
        var state = state
        change(&state)
        return Situation(state, evidence: evidence, at: Self.now + .seconds(seconds))
    }

    /// A seat of one of its nodes whose step is ready.
    static func seat(_ node: NodeID, _ want: Seat.Want, at step: Step.Name) -> Seat {
        Seat(
            Change.NodeOnDisk(node: node, store: identity(node).store), in: group, want,
            owner: .change(node), step: Step(name: step, since: now))
    }

    static func request(_ action: Request.Action) -> Request {
        Request(
            id: RequestID(unchecked: "r"), principal: Principal(unchecked: "test"), reason: "",
            validFor: .seconds(60), onlyAt: nil, overrides: [], action: action)
    }
}

extension Verdict {
    /// Its events; empty if it does not act.
    var events: [Event] { if case .act(let events) = self { events.all } else { [] } }
}
