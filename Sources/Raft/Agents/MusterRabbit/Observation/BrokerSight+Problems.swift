internal import MusterAgent
package import MusterModel
internal import MusterWire

extension BrokerSight {
    /// What a person should know about the broker.
    ///
    /// - Parameters:
    ///   - memory: the earlier observations.
    ///   - split: nil if all running brokers share their metadata.
    func problems(
        of own: NodeID, among roster: SortedMap<NodeID, MemberRecord>, after memory: QueueMemory,
        during split: MetadataSplit?
    ) -> [NodeProblem] {
        let restart = NodeProblem.adviceToRestart(own, in: roster[own]?.cluster)
        var found = alarms.map { $0.problem(of: own) }
        if let problem = split?.problem(of: own, restart: restart) {
            found.append(problem)
        } else if defects.contains(.listenersSuspended), !isInMaintenance {
            found.append(Self.problemOfSuspendedListeners(on: own))
        }
        // A broker with an alarm gets no replicas, so only the first one reports what concerns all.
        if defects.contains(.startBlocker),
            !roster.values.contains(where: { $0.node < own && Self.reportsStartBlocker($0) })
        {
            found.append(Self.problemOfStartBlocker)
        }
        if defects.contains(.raftEnded) {
            found.append(
                NodeProblem(
                    .alarm, kind: "raftEnded",
                    "the broker runs, but its Raft subsystem has ended, as it does on a full disk",
                    advice: restart))
        }
        if defects.contains(.virtualHostDown) { found.append(Self.problemOfVirtualHost(on: own)) }
        if defects.contains(.autoheal) { found.append(Self.warningAboutAutoheal) }
        if reconciles {
            found.append(
                NodeProblem(
                    .other, kind: "reconciles",
                    "RabbitMQ changes the members of its queues itself, so Muster does not",
                    advice: "set quorum_queue.continuous_membership_reconciliation.enabled = false")
            )
        }
        if ownGroups.contains(where: \.isReset) { found.append(Self.problemOfCoordinator) }
        if ownGroups.contains(where: { $0.kind == .streamCoordinator && $0.unlisted.contains(own) })
        {
            found.append(Self.problemOfUnlistedCoordinator)
        }
        // A broker with queues would lose them if it joined one without.
        if nodes == [own], let other = roster.others(than: own).first,
            other.hasQueue || queues.isEmpty
        {
            found.append(
                problemOfLoneBroker(
                    own, apartFrom: other.node, in: other.cluster,
                    isAdmitted: roster[own]?.membership == .member))
        }
        guard isInMaintenance else {
            return found
                + problemsOfQueues(after: memory) { queue in
                    if defects.contains(.raftEnded) { return restart }
                    let others = roster.others(than: own).flatMap(\.problems)
                    return StoppedMemberAdvice(
                        broker: own, queue: queue,
                        lacksFiles: defects.contains(.memberWithoutFiles),
                        canMusterAddMember: !others.contains(where: \.keepsVoting)
                    ).text
                }
        }
        // RabbitMQ has stopped its members on purpose.
        return found + [
            NodeProblem(
                .alarm, kind: "drained",
                "the broker is in maintenance after `rabbitmq-upgrade drain`, so it refuses clients, and takes no leaders "
                    + "and no replicas",
                advice:
                    "when the work is done, run `\(own.command("rabbitmq-upgrade")) revive` on its machine"
            )
        ]
    }

    /// Whether other brokers may have another copy of the metadata. RabbitMQ's own list of partitions is not
    /// enough, because it is empty after its process has crashed.
    func maySplit(seenBy own: NodeID) -> Bool {
        let isAnyApart = ownGroups.contains { group in
            group.kind == .metadataStore
                && group.members.contains { connected.contains($0) && group.applied[$0] == nil }
        }
        return isAnyApart || !partitioned.isEmpty || !hasMajority(seenBy: own)
            || defects.contains(.otherQueueCount)
    }

    private static let warningAboutAutoheal = NodeProblem(
        .other, kind: "autoheal",
        "with autoheal, RabbitMQ itself deletes the queues that clients declare on one side of a partition",
        advice: "set cluster_partition_handling = pause_minority if you have three or more brokers")

    private static func problemOfSuspendedListeners(on node: NodeID) -> NodeProblem {
        NodeProblem(
            .other, kind: "listenersSuspended",
            "the broker accepts no new clients, because its listeners are suspended",
            advice: "unless you are about to restart it, run `\(node.rabbitmqctl) resume_listeners`"
        )
    }

    /// The queues of all kinds, for a broker that is alone.
    var ownQueues: [QueueName] { classics.map(\.name) + queues.map(\.name) + streams.map(\.name) }

    /// A new broker accepts clients before it joins. The join would delete the queues that they declare there.
    ///
    /// - Parameter isAdmitted: whether Muster may give the broker replicas.
    package func problemOfLoneBroker(
        _ own: NodeID, apartFrom other: NodeID, in cluster: ClusterID?, isAdmitted: Bool
    ) -> NodeProblem {
        let state = "runs alone, outside the cluster of \(other)"
        let mount =
            "if it was in that cluster before, stop it and check that its disk is mounted; if it is new,"
        let step =
            isAdmitted
            ? "see what its first replica waits for in `\(CommandText("placement", of: cluster))`"
            : "run `\(CommandText("add", own.text, of: cluster))` to use it"
        let join =
            "\(step). It joins the cluster when it gets its first replica, and the join deletes its users and settings, but not those of the cluster"
        if ownQueues.isEmpty {
            return NodeProblem(
                .wrongServer, kind: "outsideCluster", "the broker \(state)",
                advice: "\(mount) \(join)")
        }
        let names = ownQueues.prefix(5).map(\.group.text).joined(separator: " ")
        return NodeProblem(
            .wrongServer, kind: "outsideCluster.ownQueues",
            about: ownQueues.prefix(5).map(\.group.text),
            "the broker \(own) \(state), and has queues of its own, such as \(names)",
            advice:
                "\(mount) keep publishers away from it, let consumers empty its queues, and delete "
                + "each of them there with `rabbitmqctl delete_queue`; then \(join)")
    }

    private static func problemOfVirtualHost(on node: NodeID) -> NodeProblem {
        NodeProblem(
            .alarm, kind: "virtualHostDown",
            "a virtual host has stopped on this broker, so the broker refuses the clients of that virtual host, and does not serve its classic queues",
            advice:
                "`\(node.command("rabbitmq-diagnostics")) check_virtual_hosts` names it, and the broker's log has the cause; "
                + "correct that, and run `\(node.rabbitmqctl) restart_vhost --vhost NAME`")
    }

    static let problemOfStartBlocker = NodeProblem(
        .alarm, kind: .halfDeclaredStream,
        "the declaration of a stream was interrupted, and this release of RabbitMQ cannot start a broker while such a stream exists",
        advice: "it has no messages; to delete it, run `\(deletionOfStartBlocker)` on its machine")

    private static let deletionOfStartBlocker =
        "rabbitmqctl eval '[rabbit_amqqueue:internal_delete(amqqueue:get_name(Q), <<>>) || "
        + "Q <- rabbit_amqqueue:list(), amqqueue:get_pid(Q) =:= none, "
        + "amqqueue:get_type(Q) =:= rabbit_stream_queue].'"

    /// Why a stopped broker cannot start; nil unless another one reports a half-declared stream.
    static func problemOfBlockedStart(of own: NodeID, among roster: SortedMap<NodeID, MemberRecord>)
        -> NodeProblem?
    {
        roster.values.first { $0.node != own && reportsStartBlocker($0) }.map { other in
            NodeProblem(
                .serverDown, kind: .brokerAbsent.refined("halfDeclaredStream"),
                "the broker does not run, and cannot start while a half-declared stream exists",
                advice:
                    "that stream has no messages; to delete it, run `\(deletionOfStartBlocker)` on the machine of \(other.node)"
            )
        }
    }

    private static func reportsStartBlocker(_ record: MemberRecord) -> Bool {
        record.isActive && record.problems.contains { $0.isOf(.halfDeclaredStream) }
    }

    private static let problemOfCoordinator = NodeProblem(
        .other, kind: .coordinatorDataLost,
        "the broker has lost its data of the stream coordinator, and counts there as a stopped member",
        advice: "run `rabbitmqctl eval 'ra:remove_member([{rabbit_stream_coordinator, N} || N <- "
            + "nodes()], {rabbit_stream_coordinator, node()}).'` on its machine; RabbitMQ then adds "
            + "it again within a minute")

    private static let problemOfUnlistedCoordinator = NodeProblem(
        .other, kind: "coordinatorUnlisted",
        "the broker runs an empty server of the stream coordinator, which is no member of it",
        advice:
            "if it stays so, run `rabbitmqctl eval 'C = rabbit_stream_coordinator, is_pid(whereis(C)) "
            + "andalso ra:add_member([{C, N} || N <- nodes()], {C, node()}).'` on its machine")

    private func problemsOfQueues(after memory: QueueMemory, repair: (QueueName) -> String)
        -> [NodeProblem]
    {
        // A queue that is being declared or deleted has no running member for a moment.
        let stopped = queues.filter {
            $0.state == .stopped && memory.wasStopped($0.name.group)
        }
        return stopped.prefix(1).map { first in
            NodeProblem(
                .other, kind: "queueMemberStopped", measured: [.init("queues", stopped.count)],
                group: first.name.group,
                "the broker runs, but its member of the queue \(first.name.group) does not"
                    + (stopped.count > 1
                        ? ", nor that of \(counted(stopped.count - 1, "other queue"))" : ""),
                advice: repair(first.name))
        }
    }

    /// Whether a majority of the brokers runs.
    func hasMajority(seenBy own: NodeID) -> Bool {
        nodes.count { $0 == own || connected.contains($0) } > nodes.count / 2
    }

    /// Whether a majority of the brokers runs without this one. RabbitMQ's metadata store needs it.
    ///
    /// - Parameter own: the broker that says this. It is not among those that it is connected to.
    package func keepsMajority(without node: NodeID, seenBy own: NodeID) -> Bool {
        let running = nodes.count { $0 != node && ($0 == own || connected.contains($0)) }
        return nodes.allSatisfy { $0 == node } || running > nodes.count / 2
    }
}
