/// The parts of `muster demo etcd`.
package enum EtcdPart: String, DemoPart {
    case form, join, restart, `return`, lose, leader, replace, manager, agent, two, drift, silence

    /// All parts together use fewer machines.
    package static let machinesMax = 12
    /// Two for each machine.
    package static let portCount = 2 * machinesMax

    package var membersMin: Int {
        switch self {
        case .form: 0
        case .join, .restart, .replace, .manager, .agent, .silence: 3
        case .return, .lose, .leader, .drift: 4
        case .two: 5
        }
    }

    package var sentence: String {
        switch self {
        case .form:
            "three etcd servers start, each with an agent; Muster detects them and changes nothing"
        case .join:
            "two servers are added at the same time; each becomes a learner first, then starts, "
                + "and becomes a voter when it has caught up"
        case .restart:
            "all servers restart one after another, each within the removal delay; nothing changes"
        case .return:
            "one machine is lost and returns within the removal delay; its removal is cancelled"
        case .lose:
            "a server and its agent are killed; the member is removed after its deadline, not "
                + "before"
        case .leader:
            "an operator removes the leader; its leadership is transferred first"
        case .replace:
            "a lost machine returns with its name and an empty disk; the member of the old disk is "
                + "removed, and the new disk joins"
        case .manager:
            "the manager is killed during a join; the next manager continues the join"
        case .agent:
            "an agent is killed during a command; after its restart it starts no command twice"
        case .two:
            "two machines are lost at the same time, one of them the leader; both are removed "
                + "after the delay, one after the other"
        case .drift:
            "an operator removes a member and adds another one with etcdctl; Muster reports this, "
                + "accepts it and adds nobody again"
        case .silence:
            "the log is unavailable for longer than all deadlines; nobody is removed when it is "
                + "available again"
        }
    }
}
