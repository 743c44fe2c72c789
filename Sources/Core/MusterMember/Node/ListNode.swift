internal import MusterFormat
internal import MusterList
internal import MusterListMessages
internal import MusterLog
internal import MusterRuntime
internal import MusterValues

/// Runs a node in a list of members: it connects a `ListNodeLoop` with the topics.
struct ListNode: Sendable {
    private let session: NodeSession
    private let service: any ClusterService
    private let publisher: NodePublisher
    private let mailbox = Mailbox<ListNodeLoop.Input>()

    init(session: NodeSession, service: any ClusterService) {
        self.session = session
        self.service = service
        publisher = NodePublisher(in: session.cluster, logger: session.logger)
    }

    /// Ends when the task is cancelled or the node has left.
    func run() async throws {
        // The node still needs the log in order to leave or stop, so a cancellation does not reach these tasks.
        let helpers = [Task { await connect() }, Task { await followReadiness() }]
        defer { for task in helpers { task.cancel() } }
        let work = Task {
            var loop = try await ListNodeLoop(session, service, publisher, mailbox)
            try await loop.run()
        }
        try await withTaskCancellationHandler {
            try await work.value
        } onCancel: {
            mailbox.send(.cancelled)
        }
    }

    private func connect() async {
        do {
            try await session.link.use(for: session.cluster, logger: session.logger) { feed in
                defer { mailbox.send(.disconnected) }
                try await useLog(feed)
            }
        } catch {
            mailbox.send(.failed(error))
        }
    }

    private func followReadiness() async {
        var told: String?
        while let reason = await session.unreadyReason.first(where: { $0 != told }) {
            told = reason
            mailbox.send(.readinessChanged)
        }
    }

    private func useLog(_ feed: MemberFeed) async throws {
        let partition = try await partition(feed)
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask { try await publisher.sendEvents(to: feed.log, partition) }
            tasks.addTask {
                try await publisher.sendHeartbeats(
                    to: feed.log, partition, every: session.node.heartbeatIntervalInList)
            }
            tasks.addTask {
                try await followCommands(feed, in: TopicPartition(.commands, partition))
            }
            tasks.addTask { try await followMembers(feed) }
            tasks.addTask {
                await session.leaveWhenWanted { mailbox.send(.leave(reason: $0)) }
                if session.departure.value == .done { mailbox.send(.left) }
            }
            for try await _ in tasks {}
        }
    }

    /// Waits until a manager has begun the journal, which fixes the partition.
    private func partition(_ feed: MemberFeed) async throws -> Int32 {
        var hasWarned = false
        while true {
            let found = try await LogError.waitingOut { try await feed.log.partition(of: feed.id) }
            if let found { return found }
            if !hasWarned {
                feed.logger.warning("the node waits for the first manager of \(feed.log.url)")
            }
            hasWarned = true
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    private func followMembers(_ feed: MemberFeed) async throws {
        var iterator = Memberships { try await ViewFollower<ListMemberRecord>(feed) }
            .makeAsyncIterator()
        var shown: (own: ListMemberRecord?, all: Membership)?
        while let follower = try await iterator.nextReading() as? ViewFollower<ListMemberRecord> {
            let new = (own: follower.record(of: session.name), all: follower.membership)
            if shown.map({ $0 == new }) != true { mailbox.send(.members(own: new.own, new.all)) }
            shown = new
        }
    }

    /// Skips older commands: a `nodeUp` orders an open copy anew.
    private func followCommands(_ feed: MemberFeed, in place: TopicPartition) async throws {
        let reader = try await LogError.waitingOut { try await feed.readers.take() }
        let events = CloudEventReader()
        while true {
            let end = try await LogError.waitingOut {
                try await feed.log.range(of: place).upperBound
            }
            reader.assign(place, from: end)
            mailbox.send(.listening)
            do {
                while true {
                    let batches = try await LogError.waitingOut {
                        try await reader.next(max: 1024, waitingUpTo: .seconds(10))
                    }
                    try Task.checkCancellation()
                    for batch in batches {
                        for index in batch.indices { take(batch.record(at: index), events) }
                    }
                }
            } catch LogError.replaced, LogError.offsetOutOfRange {
                continue
            }
        }
    }

    private func take(_ record: LogRecord, _ events: CloudEventReader) {
        // Other clusters share the partition.
        guard record.key?.elementsEqual(session.cluster.text.utf8) == true else { return }
        do {
            let copy = try ListCommandRecord.readCopy(
                headers: record.headers, value: record.value, reader: events)
            guard let command = copy?.command, command.node == session.name,
                case .syncGroup(let order) = command.action
            else { return }
            mailbox.send(.ordered(command.id, order))
        } catch {
            session.logger.warning("a command cannot be read by this version: \(error)")
        }
    }
}
