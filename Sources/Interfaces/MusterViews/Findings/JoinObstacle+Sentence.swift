internal import MusterFindings
internal import MusterModel

extension JoinObstacle {
    var sentence: String {
        switch self {
        case .serverCannotStart(let node, let problem):
            "\(node) cannot start its server: \(problem.sentence)"
        case .voterIsAway(let node, let refusal): "\(node) cannot join yet: \(refusal.sentence)"
        case .noLearnerSlot(let node, let refusal):
            "\(node) cannot join until another learner is promoted or removed: \(refusal.sentence)"
        }
    }
}
