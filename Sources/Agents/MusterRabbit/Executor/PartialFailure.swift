internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// Reports a broker whose RabbitMQ or Mnesia has ended, while its members of quorum queues go on.
///
/// Such a broker needs a restart, and the restart needs a permit like any other. Muster counts a stop only
/// if it has seen the server work before, so the owner has to end that permit.
struct PartialFailure {
    let own: NodeID
    let cause: ErlangProblem
    /// The nodes that Muster has now.
    let roster: SortedMap<NodeID, MemberRecord>

    private var cluster: ClusterID? { roster[own]?.cluster }

    /// The problem while the clients of other brokers may rely on its members.
    var problem: NodeProblem {
        NodeProblem(
            .serverSilent, "the broker runs, but \(cause)",
            advice: advice(around: NodeProblem.adviceToRestart(own, in: cluster)))
    }

    /// The problem while no client can reach its members, so that they count as stopped.
    var problemWithoutWorkingBroker: NodeProblem {
        let permit = CommandText(
            "hold", own.text,
            options: ["--until-back", "--already-down", "--reason", "crash", "--wait"], of: cluster)
        return NodeProblem(
            .serverDown, "the broker runs, but \(cause), and it reaches no working broker",
            advice: advice(
                around: "run `\(permit)`, and restart the server if that command succeeds"))
    }

    private func advice(around restart: String) -> String {
        "check its free disk space. Then \(restart). "
            + "Afterwards run `\(CommandText("finish", own.text, of: cluster))`"
    }

    /// The groups of the broker, with a report about each member that could be seen.
    func observation(
        of members: SurvivingMembers, on disks: SortedMap<NodeID, StoreID>,
        after memory: inout QueueMemory
    ) -> NodeObservation {
        let now = RabbitExecutor.now
        memory.note(members.queues, now: now)
        let reports = members.queues.compactMap {
            memory.report($0, disks, own: own, permitsChange: false, now: now)
        }
        // The working brokers need not know all its queues.
        let known = roster[own]?.groups.filter { $0.role != nil }.map(\.group) ?? []
        let list = Set(known + memory.groups).sorted().map {
            NodeGroup(group: $0, capabilities: memory.capabilities, applied: nil)
        }
        return NodeObservation(
            blank: false, list: list, groups: reports.sorted { $0.group < $1.group })
    }
}
