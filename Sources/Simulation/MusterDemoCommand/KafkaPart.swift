/// The parts of `muster demo kafka`.
package enum KafkaPart: String, DemoPart {
    case form, join, lose, leader, replace

    /// All parts together use fewer machines.
    package static let machinesMax = 9
    /// One for each controller, and one for the broker.
    package static let portCount = 1 + machinesMax

    package var membersMin: Int {
        switch self {
        case .form: 0
        case .join, .replace: 3
        case .lose, .leader: 4
        }
    }

    package var sentence: String {
        switch self {
        case .form:
            "three controllers of Kafka get an agent each; Muster detects them and changes nothing"
        case .join:
            "a fourth controller joins; Muster starts it, and makes it a voter when it has read the "
                + "log"
        case .lose:
            "a controller is killed for good and removed after its deadline; another one takes its "
                + "place"
        case .leader:
            "an operator removes the active controller, which moves the leadership"
        case .replace:
            "a controller returns with an empty disk; its old disk loses the vote, and the new one "
                + "gets it"
        }
    }
}
