import MusterModel
import MusterTesting

/// Faults in a script's world other than silence: a second process of a node, delayed executors,
/// unknown outcomes, and a journal that lost its end.
struct ScriptMischief {
    /// Processes that wrongly use the name of a node.
    var rivals: [Heartbeat] = []
    /// Executors that have received their commands but do not carry them out yet.
    var heldUp: Set<NodeID> = []
    /// The names of commands whose next outcome is unknown. The value says whether the command has
    /// an effect.
    var unknown: [String: Bool] = [:]
    /// The commands that agents have started. No command is carried out twice.
    var started: Set<CommandID> = []
    /// The disks that were removed from their machines.
    var oldDisks = SortedMap<NodeID, NodeUp>()
    /// The number of entries that clients write per second.
    var writes: UInt64 = 10
    /// The states before each decision, oldest first.
    var past: [ClusterState] = []
    /// Changes to the leaders' views: `unconfirmed`, `forbidden` or `pending`. With `none`, leaders
    /// send no reports.
    var views: Set<String> = []
    /// Announcements that were appended but are read late, with their append times.
    var announced: [(up: NodeUp, appended: Timestamp)] = []
    /// Whether there is no manager. Inputs wait until one takes over.
    var isAway = false
    var waiting: [(content: Input.Content, appended: Timestamp)] = []
    /// Reports that arrive late, after newer ones.
    var late: [GroupsReport] = []
    /// The engine cluster whose data the nodes hold, except blank nodes.
    var engine: EngineIdentity?
    /// The groups of nodes that run as clusters of their own.
    var apart = SortedMap<NodeID, SortedMap<GroupID, ScriptedGroup>>()
    /// The zones that nodes announce.
    var zones: [NodeID: String] = [:]
}

extension ScriptWorld {
    /// The reason why an agent refuses the command; nil if the agent carries it out.
    func objection(to command: Command) -> CommandFailure.Code? {
        if now > command.notAfter { return .expired }
        guard let require = command.require, let name = command.group else { return nil }
        guard let group = groups[name], group.leader == command.executor.node else {
            return .notLeader
        }
        guard command.incarnation ?? group.incarnation == group.incarnation,
            require.term == Term(group.term), require.version == group.version,
            activeAfter(command, group) >= Int(require.activeAfterMin)
        else { return .preconditionFailed }
        if let seat = group.members[command.node], seat.store != command.store {
            return .preconditionFailed
        }
        return nil
    }

    /// The number of voters in contact with the leader after the change.
    private func activeAfter(_ command: Command, _ group: ScriptedGroup) -> Int {
        var voters = group.members.filter { $0.value.role == .voter }.map(\.key)
        switch command.action {
        case .removeMember, .demoteMember: voters.removeAll { $0 == command.node }
        case .promoteMember:
            if !voters.contains(command.node) { voters.append(command.node) }
        default: break
        }
        return voters.filter { isAlive($0) && (running[$0] ?? []).contains(command.group ?? none) }
            .count
    }

    private var none: GroupID { GroupID(unchecked: "") }

    func isAlive(_ node: NodeID) -> Bool { !silent.contains(node) || inContact.contains(node) }

    /// Removes the last decisions from the journal, although agents have read them. The next
    /// manager has no evidence yet.
    mutating func loseTail(_ count: Int) {
        guard count <= mischief.past.count else { return }
        state = mischief.past[mischief.past.count - count]
        mischief.past.removeLast(count)
        evidence = Evidence()
        output.append(
            "(the journal lost its last \(count) decisions; the next is "
                + "\(state.head.sequence.next) again)")
    }
}
