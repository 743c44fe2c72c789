import MusterCore
import MusterModel
import MusterState

/// A suite that decides inputs on a `VotingGroup`, and applies the decisions.
protocol Deciding {
    var state: ClusterState { get set }
    var evidence: Evidence { get }
}

extension Deciding {
    @discardableResult
    mutating func decide(_ content: Input.Content) -> [Event] {
        let input = Input(cluster: state.id, source: .dryRun, content: content)
        let events = state.decide(input, evidence: evidence, at: state.at)
        let decision = Decision(
            at: state.at, cause: .timer(.liveness), considered: [], evidence: nil,
            principal: nil,
            correlation: "", manager: ManagerIdentity(id: Identifier(high: 1, low: 1), version: ""),
            events: events)
        state.evolve(decision, hash: .zero)
        return events
    }

    /// - Returns: why it is refused.
    mutating func ask(_ action: Request.Action, _ overrides: Request.Override...) -> Refusal
        .Code?
    {
        let request = Request(
            id: RequestID(unchecked: "r\(state.head.sequence)"),
            principal: Principal(unchecked: "test"), reason: "",
            validFor: .seconds(60), onlyAt: nil, overrides: overrides, action: action)
        for case .request(.rejected(_, let refusal, _)) in decide(.request(request)) {
            return refusal.code
        }
        return nil
    }
}
