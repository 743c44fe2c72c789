/// What can happen in a schedule, besides failed copies and appends that go wrong.
enum ListFault {
    enum OfManager {
        case managerCrashes, managerCrashesBetweenAppends, managerStops, managerPaused
        case managerCutOff, managersOverlap
    }

    case node(NodeFault)
    case request
    case approval
    case manager(OfManager)
    case logAway

    /// Each fault as often as it should be chosen.
    static let weighted = weights.flatMap { Array(repeating: $0.fault, count: $0.weight) }

    private static let weights: [(fault: ListFault, weight: Int)] = [
        (.node(.nodeStarts), 14), (.node(.nodeStops), 4), (.node(.nodeDies), 4),
        (.node(.nodeRestarts), 4), (.node(.diskLost), 4), (.node(.nodeLeaves), 3),
        (.node(.serviceStops), 1), (.node(.heartbeatsLost), 2), (.node(.falseNodeDown), 1),
        (.node(.eventRepeated), 4), (.node(.lateEvent), 6), (.node(.readinessChanges), 2),
        (.node(.twinStarts), 4), (.node(.diskRenamed), 1), (.node(.addressReused), 2),
        (.node(.massSilence), 1), (.node(.rollout), 1), (.node(.newcomerDies), 1),
        (.node(.outdatedMemberReturns), 2), (.request, 12), (.approval, 6),
        (.manager(.managerCrashes), 1),
        (.manager(.managerCrashesBetweenAppends), 3), (.manager(.managerStops), 1),
        (.manager(.managerPaused), 1), (.manager(.managerCutOff), 1),
        (.manager(.managersOverlap), 2), (.logAway, 2),
    ]

    var name: String {
        switch self {
        case .node(let fault): "\(fault)"
        case .manager(let fault): "\(fault)"
        case .request, .approval, .logAway: "\(self)"
        }
    }
}
