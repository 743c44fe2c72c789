/// The parts of `muster demo rabbitmq`.
package enum RabbitPart: String, DemoPart {
    case form, keep, join, grow, lose, replace, upgrade

    /// All parts together use fewer machines.
    package static let machinesMax = 9
    /// Three for each broker, and one for Erlang's server of names.
    package static let portCount = 1 + 3 * machinesMax

    package var membersMin: Int {
        switch self {
        case .form: 0
        case .keep, .join: 3
        case .grow, .replace, .upgrade: 4
        case .lose: 5
        }
    }

    package var sentence: String {
        switch self {
        case .form:
            "three brokers with their queues get an agent each; Muster only observes them"
        case .keep:
            "Muster is allowed to act; one broker leads all queues, and the others take over their "
                + "share"
        case .join:
            "a fourth broker joins and gets its share of the replicas"
        case .grow:
            "an operator adds replicas with rabbitmq-queues; Muster accepts this, and removes those "
                + "that are too many"
        case .lose:
            "a broker is killed for good while another one is being emptied; queues that have lost "
                + "a replica get a new one first"
        case .replace:
            "a broker returns with its name and an empty disk; it must not vote before its queues "
                + "have their messages again"
        case .upgrade:
            "a broker is drained, restarted as for an upgrade, and gets replicas again"
        }
    }
}
