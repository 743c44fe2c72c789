internal import MusterAgent
internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import MusterWire

/// The work of a `LocalNode` in a cluster: it runs the agent, follows the members, and asks to leave.
struct NodeSession: Sendable {
    let cluster: Cluster
    let node: Node
    let folder: NodeFolder
    let own = OwnRecord()
    let departure = Watched(Departure.staying)
    private let mailbox = Mailbox<AgentInput>()

    enum Departure {
        case staying, wanted, done
    }

    init(_ node: Node, in cluster: Cluster) async throws {
        self.cluster = cluster
        self.node = node
        folder = try await node.openFolder(for: cluster.id)
    }

    /// Ends when the task is cancelled or the node has left. The agent has announced its stop by then.
    func run(_ service: any ClusterService) async throws {
        let executor: any Executor =
            if let store = service as? any RaftStore {
                RaftExecutor(store: store, own: own)
            } else {
                ServiceExecutor(service: service, own: own, marker: CopyMarker(folder: folder))
            }
        let agent = Agent(
            log: cluster.log, settings: node.settings(for: cluster.id), folder: folder,
            executor: executor, logger: cluster.logger, leaves: node.leavesAtEnd, mailbox: mailbox)
        let newest = Watched<Membership?>(nil)
        // Commands need the node's record until the agent has ended, so a cancellation does not reach this task.
        let following = Task { try await followMembers(into: newest, for: service) }
        defer { following.cancel() }
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask {
                defer { following.cancel() }
                try await agent.runForClient()
            }
            tasks.addTask { try await following.value }
            tasks.addTask { try await tell(service, of: newest) }
            tasks.addTask { await leaveWhenWanted() }
            while try await tasks.next() != nil { tasks.cancelAll() }
        }
    }

    private func followMembers(into newest: Watched<Membership?>, for service: any ClusterService)
        async throws
    {
        let memberships = Memberships {
            try await ViewFollower(cluster.id, cluster.log, cluster.readers)
        }
        var iterator = memberships.makeAsyncIterator()
        while let follower = try await iterator.nextReading() as? ViewFollower {
            let identity = folder.mark.identity
            guard let record = follower.record(of: identity.node), record.store == identity.store,
                record.start == identity.start
            else {
                own.state.update { $0.record = nil }
                continue
            }
            if record.version != nil, record.isSynced == true,
                own.state.value.record?.isSynced != true
            {
                try await noteEmptyFounder(service)
            }
            own.state.update { $0.record = record }
            newest.update { $0 = follower.membership }
        }
    }

    /// Without this, a founder that restarts before its first write would seem to have lost its data.
    private func noteEmptyFounder(_ service: any ClusterService) async throws {
        // The agent reports a service that cannot answer.
        guard (try? await service.hasData) == false, !folder.hasHadData else { return }
        try await CopyMarker(folder: folder).write(.empty)
    }

    private func tell(_ service: any ClusterService, of newest: Watched<Membership?>) async throws {
        var told: Membership?
        while case let membership?? = await newest.first(where: {
            $0.map { told?.isLike($0) != true } ?? false
        }) {
            await service.membersChanged(to: membership)
            let wasMember = told?.members.contains { $0.name == node.name } ?? false
            // A Raft store gets a command for that, after a proof.
            if wasMember, !(service is any RaftStore),
                !membership.members.contains(where: { $0.name == node.name })
            {
                try await service.stop()
            }
            told = membership
        }
    }

    /// The wish to leave belongs to one start, so each new start repeats it.
    private func leaveWhenWanted() async {
        guard await departure.first(where: { $0 == .wanted }) != nil else { return }
        var (asked, last): (MemberRecord?, MemberRecord?)
        while let record = await own.state.first(where: { $0.record != nil && $0.record != last })?
            .record
        {
            last = record
            guard let before = asked, before.store == record.store, before.start == record.start
            else {
                asked = record
                mailbox.send(
                    .said(
                        .nodeLeaving(folder.mark.identity, reason: "its service has asked to leave")
                    ))
                continue
            }
            if record.sequence > before.sequence, [.known, .removed].contains(record.membership) {
                return departure.update { $0 = .done }
            }
        }
    }
}
