package import MusterModel
internal import MusterRuntime

extension Messages {
    /// How many groups a sentence names for one wish.
    private static let groupsMax = 5

    static func sentence(_ event: SeatEvent) -> String {
        var wishes: [(text: String, groups: [GroupID])] = []
        for seat in event.seats where !seat.isDone {
            let text = wish(seat)
            let place = wishes.firstIndex { $0.text == text } ?? wishes.count
            if place == wishes.count { wishes.append((text, [])) }
            if let group = seat.group { wishes[place].groups.append(group) }
        }
        if wishes.isEmpty { return "all members are as they are wanted" }
        return wishes.map { text, groups in
            if groups.isEmpty { return text }
            if groups.count > groupsMax { return "\(text) \(counted(groups.count, "group"))" }
            return "\(text) \(groups.map(\.text).joined(separator: ", "))"
        }.joined(separator: "; ")
    }

    /// What is wanted of the node. The name of the group follows, if the seat has one.
    package static func wish(_ seat: Seat) -> String {
        let node = seat.node.text
        return switch seat.want {
        case .voter: "\(node) is to vote in"
        case .voterOrLearner: "\(node) is to be a learner in"
        case .demoted: "\(node) is to give up its vote in"
        case .leader: "\(node) is to lead"
        case .out: "\(node) is to leave"
        case .givenUp: "\(node) is not wanted any more in"
        case .stopped: "the servers of \(node) are to stop"
        case .blank: "the disk of \(node) is to be cleared"
        }
    }
}
