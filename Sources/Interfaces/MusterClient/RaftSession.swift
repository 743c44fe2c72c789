internal import MusterAgent
internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import MusterWire

extension RaftStore {
    /// Runs the node with an agent. A store does not implement this.
    public var driver: NodeDriver {
        let store: any RaftStore = self
        return NodeDriver { session, feed in
            let folder = try await session.node.openFolder(for: feed.id)
            defer { folder.release() }
            try await RaftSession(session: session, feed: feed, store: store, folder: folder).run()
        }
    }
}

/// The work of a `LocalNode` in a Raft cluster: it runs the agent, and follows the members.
private struct RaftSession: Sendable {
    let session: NodeSession
    let feed: MemberFeed
    let store: any RaftStore
    let folder: NodeFolder
    let own = OwnRecord()
    let mailbox = Mailbox<AgentInput>()

    /// Ends when the task is cancelled or the node has left. The agent has announced its stop by then.
    func run() async throws {
        let node = session.node
        let agent = Agent(
            log: feed.log, settings: node.settings(for: feed.id), folder: folder,
            executor: RaftExecutor(store: store, own: own), logger: feed.logger,
            leaves: node.leavesAtEnd, mailbox: mailbox)
        // Commands need the node's record until the agent has ended, so a cancellation does not reach this task.
        let following = Task { try await followMembers() }
        defer { following.cancel() }
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask {
                defer { following.cancel() }
                try await agent.runForClient()
            }
            tasks.addTask { try await following.value }
            // A Raft store gets a command to stop, after a proof.
            tasks.addTask { try await session.tell(store, stopsAfterRemoval: false) }
            tasks.addTask {
                await session.leaveWhenWanted { reason in
                    mailbox.send(.said(.nodeLeaving(folder.mark.identity, reason: reason)))
                }
            }
            while try await tasks.next() != nil { tasks.cancelAll() }
        }
    }

    private func followMembers() async throws {
        var iterator = Memberships { try await ViewFollower<AnyNodeRecord>(feed) }
            .makeAsyncIterator()
        while let follower = try await iterator.nextReading() as? ViewFollower<AnyNodeRecord> {
            let identity = folder.mark.identity
            guard let record = follower.record(of: identity.node)?.record,
                record.store == identity.store, record.start == identity.start
            else {
                own.newest.update { $0 = nil }
                session.awaitAnswer()
                continue
            }
            own.newest.update { $0 = record }
            let standing = OwnStanding(
                Membership.Node(record), store: record.store, start: record.start,
                sequence: record.sequence)
            session.show(standing, in: follower.membership)
        }
    }
}
