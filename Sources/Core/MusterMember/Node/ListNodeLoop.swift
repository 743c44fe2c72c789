internal import MusterList
internal import MusterListMessages
internal import MusterRuntime
internal import MusterValues

/// What does a node of a list say, and when does it copy?
///
/// Each `nodeUp` begins a new start, and only a record about the present start counts as its answer. The node
/// starts again if the list would otherwise be wrong about its data, or does not know it any more.
///
/// Invariant: a copy overwrites only data that the list knows of, or that an earlier copy has left.
///
/// For example, a blank newcomer gets the order to copy, but its volume has just been mounted. The look
/// before the copy finds the data. So the node starts again as one with data, and waits for a person.
struct ListNodeLoop {
    enum Input: Sendable {
        /// The topic `commands` is read from its end. This comes again after a restore of the log.
        case listening
        case members(own: ListMemberRecord?, Membership)
        case ordered(CommandID, CopyOrder)
        case copyEnded(CommandID)
        case leave(reason: String)
        case left
        case cancelled
        case failed(any Error)
    }

    /// What belongs to one `nodeUp`.
    private struct Start {
        /// Nil for a node without data.
        let isBlank: Bool?
        /// Nil once the node has warned that no manager answers.
        var warnsAt: ContinuousClock.Instant? = .now + .seconds(30)
        /// The newest record about this start.
        var record: ListMemberRecord?
        /// Orders arrive at least once.
        var lastOrder: CommandID?
        var waitingOrder: (id: CommandID, order: CopyOrder)?
    }

    private static let leaveMax = Duration.seconds(300)
    private static let flushMax = Duration.seconds(30)

    private let session: NodeSession
    private let service: any ClusterService
    private let publisher: NodePublisher
    private let mailbox: Mailbox<Input>
    private var disk: NodeDisk
    private var isListening = false
    /// Nil if a new start is due.
    private var start: Start?
    private var copy: (id: CommandID, task: Task<Void, Never>)?
    /// Whether the data is from a copy that has not made the node a member yet.
    private var hasUnconfirmedCopy = false
    private var lookDue = ContinuousClock.now
    private var end: ContinuousClock.Instant?
    private var lastProblem: String?

    init(
        _ session: NodeSession, _ service: any ClusterService, _ publisher: NodePublisher,
        _ mailbox: Mailbox<Input>
    ) async throws {
        (self.session, self.service, self.publisher, self.mailbox) = (
            session, service, publisher, mailbox
        )
        disk = try await NodeDisk(session.folder, of: session.name, in: session.feed.id)
    }

    /// Ends after the input `cancelled` or `left`, and announces the stop.
    mutating func run() async throws {
        do {
            while end.map({ $0 > .now }) ?? true {
                await advance()
                for input in await mailbox.next(until: min(lookDue, end ?? lookDue)) {
                    try await take(input)
                }
            }
        } catch {
            await endCopy()
            throw error
        }
        await endCopy()
        guard publisher.heartbeat.update({ $0.take() }) != nil else { return }
        publisher.say(event(.nodeDown, reason: "its service stops"))
        await publisher.flush(within: Self.flushMax)
    }

    private mutating func take(_ input: Input) async throws {
        switch input {
        case .listening:
            isListening = true
            await dropStart()
        case .members(let own, let membership): try await take(own, in: membership)
        case .ordered(let id, let order):
            let isNew = start?.lastOrder.map { $0 < id } ?? true
            guard isNew, order.store ?? disk.store == disk.store else { return }
            start?.lastOrder = id
            start?.waitingOrder = (id, order)
        case .copyEnded(let id): if copy?.id == id { await endCopy() }
        case .leave(let reason): publisher.say(event(.nodeLeaving, reason: reason))
        case .left: end = .now
        case .cancelled:
            let leaves = session.node.leavesAtEnd && start != nil
            if leaves { session.departure.update { if $0 == .staying { $0 = .wanted } } }
            end = end ?? .now + (leaves ? Self.leaveMax : .zero)
        case .failed(let error): throw error
        }
    }

    private mutating func advance() async {
        if let due = start?.warnsAt, start?.record == nil, due <= .now {
            start?.warnsAt = nil
            session.feed.logger.warning(
                "no manager has answered the start of \(session.name); `muster status` may tell why"
            )
        }
        // An order counts only together with the record of its decision, or a later one.
        let waiting = start?.waitingOrder.flatMap { waiting in
            start?.record.flatMap { $0.sequence >= waiting.id.sequence ? waiting : nil }
        }
        guard waiting != nil || lookDue <= .now else { return }
        if waiting != nil { await endCopy() }
        defer { lookDue = .now + session.node.reportInterval }
        guard isListening, copy == nil else { return }
        do {
            try await look()
            if let waiting, start?.waitingOrder.take() != nil {
                await beginCopy(waiting.id, waiting.order)
            }
            lastProblem = nil
        } catch {
            let problem = "\(session.name) cannot tell or note the state of its data: \(error)"
            if problem != lastProblem { session.feed.logger.warning(problem) }
            lastProblem = problem
        }
    }

    // MARK: Starts

    /// Looks at the data, and begins a new start if that is due.
    private mutating func look() async throws {
        let (isBlank, isOtherDisk) = try await disk.look(asking: service)
        if let start, !isOtherDisk {
            // The list expects that a member or a node after its copy has got data.
            let isExpected =
                isBlank == false && (start.record?.memberSince != nil || hasUnconfirmedCopy)
            // A `nodeUp` would let a node join again that has just left.
            let isGoing =
                start.record?.membership == .removed && session.departure.value != .staying
            if isBlank == start.isBlank || isExpected || isGoing { return }
        }
        await dropStart()
        try await disk.beginStart()
        start = Start(isBlank: isBlank)
        var up = event(.nodeUp)
        let node = session.node
        (up.blank, up.keepsData) = (isBlank, node.keepsData)
        (up.role, up.address, up.zone) = (node.role.core, node.address, node.zone)
        publisher.say(up)
        publisher.heartbeat.update {
            $0 = ShortHeartbeat(node: up.node, store: up.store, start: up.start)
        }
    }

    private mutating func dropStart() async {
        await endCopy()
        (start, lookDue) = (nil, .now)
        session.awaitAnswer()
    }

    private mutating func take(_ record: ListMemberRecord?, in membership: Membership) async throws
    {
        guard let present = start else { return }
        guard let record, record.store == disk.store, record.start == disk.start else {
            let isNewer =
                record?.store == disk.store
                ? record?.start ?? disk.start > disk.start : record != nil && present.record != nil
            if isNewer {
                throw ClientError.leaseLost("a newer process has become the node \(session.name)")
            }
            // The list has forgotten the node, or was restored.
            if present.record != nil { await dropStart() }
            return
        }
        if record.isSynced, present.record?.isSynced != true {
            hasUnconfirmedCopy = false
            do {
                try await disk.noteSynced(asking: service)
            } catch {
                session.feed.logger.warning(
                    "\(session.name) cannot note that it has all the data: \(error)")
            }
        }
        start?.record = record
        session.show(
            OwnStanding(
                Membership.Node(record), store: disk.store, start: disk.start,
                sequence: record.sequence),
            in: membership)
    }

    // MARK: Copies

    private mutating func beginCopy(_ id: CommandID, _ order: CopyOrder) async {
        var outcome = event(.syncFailed)
        outcome.command = id
        let marker: CopyMarker
        do {
            // The order may be for an earlier start, or a person may have adopted the data since.
            guard let record = start?.record, !record.isSynced, record.refusal == nil,
                record.membership == .joining || record.membership == .member
            else { throw CommandRefusal("the node does not wait for a copy") }
            marker = try await disk.prepareCopy()
        } catch {
            return publisher.say(outcome.failing(with: error))
        }
        hasUnconfirmedCopy = true
        let source = CopySource(
            node: order.source.text, address: order.address, group: ShortHeartbeat.Copy.group.text
        ) { [publisher] bytes, total in
            publisher.heartbeat.update {
                $0?.copies = [ShortHeartbeat.Copy(bytes: bytes, bytesTotal: total)]
            }
        }
        let task = Task { [service, publisher, mailbox, outcome] in
            do {
                try await service.copy(from: source)
                try await marker.write(service.hasData ? .settled : .empty)
                var synced = outcome
                synced.kind = .synced
                publisher.say(synced)
            } catch {
                publisher.say(outcome.failing(with: error))
            }
            mailbox.send(.copyEnded(id))
        }
        copy = (id, task)
    }

    /// Cancels the running copy, and waits until the service has ended it.
    private mutating func endCopy() async {
        guard let task = copy.take()?.task else { return }
        task.cancel()
        await task.value
        publisher.heartbeat.update { $0?.copies = [] }
    }

    private func event(_ kind: LifecycleEvent.Kind, reason: String = "") -> LifecycleEvent {
        var event = LifecycleEvent(kind, of: session.name)
        (event.store, event.start, event.reason) = (disk.store, disk.start, reason)
        return event
    }
}

extension LifecycleEvent {
    /// The reason is cut, because a manager reads no event of unlimited size.
    fileprivate func failing(with error: any Error) -> Self {
        var event = self
        event.reason = ((error as? CommandRefusal)?.reason ?? "\(error)").cut(toBytes: 1000)
        return event
    }
}
