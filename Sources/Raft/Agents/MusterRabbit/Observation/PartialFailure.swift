internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// Reports a broker whose RabbitMQ or Mnesia has ended, while its members of quorum queues go on.
///
/// Such a broker needs a restart, and the restart needs a permit like any other.
struct PartialFailure {
    let own: NodeID
    let cause: ErlangProblem
    /// The nodes that Muster has now.
    let roster: SortedMap<NodeID, MemberRecord>

    private var cluster: ClusterID? { roster[own]?.cluster }

    /// The problem while the clients of other brokers may rely on its members.
    var problem: NodeProblem {
        NodeProblem(
            .serverSilent, kind: "partialFailure", "the broker runs, but \(cause)", advice: advice()
        )
    }

    /// The problem while no client can reach its members, so that they count as stopped.
    var problemWithoutWorkingBroker: NodeProblem {
        NodeProblem(
            .serverDown, kind: "partialFailure.alone",
            "the broker runs, but \(cause), and it reaches no working broker",
            advice: advice(permitOptions: ["--already-down", "--reason", "crash"]))
    }

    private func advice(permitOptions: [String] = []) -> String {
        "check its free disk space. Then "
            + NodeProblem.adviceToRestart(own, in: cluster, options: permitOptions)
    }

    /// The groups of the broker, with a report about each member that could be seen.
    func observation(
        of members: SurvivingMembers, on disks: SortedMap<NodeID, StoreID>,
        after memory: inout QueueMemory, now: Duration
    ) -> NodeObservation {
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
