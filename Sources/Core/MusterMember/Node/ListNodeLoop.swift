internal import MusterList
internal import MusterListMessages
internal import MusterRuntime
internal import MusterValues

/// What does a node of a list say, and when does it copy?
///
/// Each `nodeUp` begins a new start, and only a record about the present start counts as its answer. The node
/// starts again if the list would otherwise be wrong about its data, or does not know it any more.
///
/// Invariant: a copy overwrites only data that the list has given up, or that an earlier copy has left.
///
/// For example, a blank newcomer gets the order to copy, but its volume has just been mounted. The look
/// before the copy finds the data. So the node starts again as one with data, and waits for a person.
struct ListNodeLoop {
    enum Input: Sendable {
        /// The topic `commands` is read from its end. This comes again after a restore of the log.
        case listening
        case disconnected
        case members(own: ListMemberRecord?, Membership)
        case ordered(CommandID, CopyOrder)
        case fetched(NodeStart.Order)
        case copyEnded(CommandID)
        case readinessChanged
        case leave(reason: String)
        case left
        case cancelled
        case failed(any Error)
    }

    private static let leaveMax = Duration.seconds(300)
    private static let flushMax = Duration.seconds(30)

    private let session: NodeSession
    private let service: any ClusterService
    private let publisher: NodePublisher
    private let mailbox: Mailbox<Input>
    private var disk: NodeDisk
    private var copier: NodeCopier
    private var (isListening, hasReadMembers) = (false, false)
    /// The newest record with the node's name. It may be about another process.
    private var listed: ListMemberRecord?
    private var isOtherSynced = false
    /// Nil if a new start is due.
    private var start: NodeStart?
    /// The newest start that was announced, unless another process has taken its name.
    private var announced: NodeStart?
    private var hasLostName = false
    /// What the last look has found.
    private var isBlank: Bool?
    /// Whether the data is from a copy that has not made the node a member yet.
    private var hasUnconfirmedCopy = false
    private var lookDue = ContinuousClock.now
    private var end: ContinuousClock.Instant?
    private var lastProblem: String?
    private var lastAdvice: String?

    init(
        _ session: NodeSession, _ service: any ClusterService, _ publisher: NodePublisher,
        _ mailbox: Mailbox<Input>
    ) async throws {
        (self.session, self.service, self.publisher, self.mailbox) = (
            session, service, publisher, mailbox
        )
        copier = NodeCopier(session, service, publisher, mailbox)
        disk = try await NodeDisk(of: session)
        // The first look reports an error.
        let wasComplete = (try? await disk.hadCompleteData(asking: service)) ?? false
        session.state.update { $0.hadCompleteData = wasComplete }
    }

    /// Ends after the input `cancelled` or `left`, and announces the stop.
    mutating func run() async throws {
        do {
            while end.map({ $0 > .now }) ?? true {
                await advance()
                tellReadiness()
                tellWhetherDataIsComplete()
                for input in await mailbox.next(until: min(lookDue, end ?? lookDue)) {
                    try await take(input)
                }
            }
        } catch {
            await copier.end()
            throw error
        }
        await copier.end()
        publisher.heartbeat.update { $0 = nil }
        let farewell = session.farewell.value
        if farewell.leaves { say(.nodeLeaving, reason: farewell.reason) }
        say(.nodeDown, reason: farewell.reason)
        // The node ends in any case.
        try? await disk.lookAtEnd(asking: service)
        await publisher.flush(within: Self.flushMax)
    }

    private mutating func take(_ input: Input) async throws {
        switch input {
        case .listening:
            isListening = true
            await dropStart()
        case .disconnected: (isListening, hasReadMembers) = (false, false)
        case .members(let own, let membership):
            (listed, hasReadMembers) = (own, true)
            let name = session.name.text
            isOtherSynced = membership.nodes.contains { $0.isSynced == true && $0.name != name }
            try await takeAnswer(in: membership)
        case .ordered(let id, let order):
            let isNew = start?.lastOrder.map { $0 < id } ?? true
            guard isNew, order.store ?? disk.store == disk.store else { return }
            start?.lastOrder = id
            start?.waitingOrder = NodeStart.Order(id: id, order: order)
        case .fetched(var order):
            guard copier.command == order.id else { return }
            await copier.end()
            order.isFetched = true
            if start?.lastOrder == order.id { start?.waitingOrder = order }
        case .copyEnded(let id):
            guard copier.command == id else { return }
            await copier.end()
            lookDue = .now
        case .readinessChanged: tellReadiness()
        case .leave(let reason): say(.nodeLeaving, reason: reason)
        case .left: end = .now
        case .cancelled:
            let leaves = session.node.leavesAtEnd && start != nil
            if leaves { session.departure.update { if $0 == .staying { $0 = .wanted } } }
            end = end ?? .now + (leaves ? Self.leaveMax : .zero)
        case .failed(let error): throw error
        }
    }

    private mutating func advance() async {
        if let due = start?.warnsAt, due <= .now {
            start?.warnsAt = nil
            session.logger.warning(
                "no manager has answered the start of \(session.name); `muster status` may tell why"
            )
        }
        let order = start?.dueOrder
        guard order != nil || lookDue <= .now else { return }
        if order != nil { await copier.end() }
        defer { lookDue = .now + session.node.reportInterval }
        guard isListening, hasReadMembers, copier.command == nil else { return }
        do {
            try await look()
            if let order, start?.waitingOrder.take() != nil { await carryOut(order) }
            lastProblem = nil
        } catch {
            let problem = "\(session.name) cannot tell or note the state of its data: \(error)"
            if problem != lastProblem { session.logger.warning(problem) }
            lastProblem = problem
        }
    }

    // MARK: Starts

    /// Looks at the data, and begins a new start if that is due.
    private mutating func look() async throws {
        if disk.isBehind(listed) { try await disk.becomeNewDisk() }
        let awaitsCopy = listed.map { $0.memberSince != nil && !$0.isSynced } ?? false
        let found = try await disk.look(
            asking: service, givenUp: awaitsCopy && !hasUnconfirmedCopy ? listed?.store : nil,
            isOtherSynced: isOtherSynced)
        isBlank = found.isBlank
        if let start, start.mark.store == disk.store, !found.wasDisplaced {
            // The list expects that a member or a node after its copy has got data.
            let isExpected =
                isBlank == false && (start.record?.memberSince != nil || hasUnconfirmedCopy)
            // A `nodeUp` would let a node join again that has just left.
            let isGoing =
                start.record?.membership == .removed && session.departure.value != .staying
            if isBlank == start.isBlank || isExpected || isGoing { return }
        }
        await dropStart()
        if mayAskForName { try await announce() }
    }

    /// In a list that does not watch the holder of the name, each `nodeUp` would take it back.
    private var mayAskForName: Bool {
        guard hasLostName, let listed else { return true }
        return listed.isWatched ? listed.rival == nil : listed.liveness != .up
    }

    /// Whether a process at another address may still run on a clone of this disk.
    ///
    /// A later start would take its name. With the same number, this process waits as its rival.
    private var mayHaveTwin: Bool {
        guard let listed, listed.store == disk.store, listed.start != nil else { return false }
        return listed.liveness == .up && listed.isWatched && listed.address != session.node.address
    }

    private mutating func announce() async throws {
        let node = session.node
        if !mayHaveTwin { try await disk.beginStart() }
        let mark = ProcessMark(
            store: disk.store, start: mayHaveTwin ? listed?.start : disk.start,
            process: ProcessName(unchecked: "\(Identifier.fresh())"))
        // Otherwise the new disk would be the rival of the old one.
        if announced?.mark.store != disk.store { say(.nodeDown, reason: "its disk has changed") }
        let isReady = session.unreadyReason.value == nil
        let new = NodeStart(mark: mark, isBlank: isBlank, unreadyReason: isReady ? nil : "")
        var up = new.event(.nodeUp, of: session.name)
        (up.blank, up.keepsData, up.isReady) = (isBlank, node.keepsData, isReady)
        (up.role, up.address, up.zone) = (node.role.core, node.address, node.zone)
        (up.labels, up.lease) = (session.labels, node.lease)
        up.founded = isBlank == false ? disk.founded : nil
        publisher.say(up)
        publisher.heartbeat.update { $0 = ShortHeartbeat(node: session.name, of: mark) }
        (start, announced, hasLostName) = (new, new, false)
        session.state.update { $0.hasStarted = true }
    }

    private mutating func dropStart() async {
        await copier.end()
        (start, lookDue) = (nil, .now)
        session.awaitAnswer()
    }

    // MARK: Answers

    private mutating func takeAnswer(in membership: Membership) async throws {
        switch start?.answer(in: listed) {
        case .holds(let record): await hold(record, in: membership)
        case .rival(let holder, let isRefused):
            start?.wasRival = true
            start?.warnsAt = nil
            advise(NodeAdvice(holder).forRival(isRefused: isRefused))
        case .displaced(let holder): try await loseName(to: holder)
        case .forgotten: await dropStart()
        case .pending: break
        case nil: lookDue = .now
        }
    }

    private mutating func hold(_ record: ListMemberRecord, in membership: Membership) async {
        // The list has no open copy for such a node.
        if record.isSynced || record.refusal != nil { await copier.end() }
        if record.isSynced { hasUnconfirmedCopy = false }
        do {
            try await disk.note(record, asking: service)
        } catch {
            session.logger.warning("\(session.name) cannot note whether it has the data: \(error)")
        }
        if record.isSynced, start?.record?.isSynced != true {
            session.logger.notice("\(session.name) is a member of \(session.cluster)")
            // The data has come or was accepted since the last look.
            if isBlank == true { isBlank = false }
        }
        // The list does not keep all that a rival says.
        if start?.wasRival == true, start?.record == nil { tellReadiness(again: true) }
        // Whether the list may overwrite the data depends on the membership.
        if record.memberSince == nil, start?.record?.memberSince != nil { lookDue = .now }
        start?.record = record
        start?.warnsAt = nil
        advise(NodeAdvice(record).forHolder(on: disk))
        let standing = OwnStanding(
            Membership.Node(record), store: disk.store, start: disk.start, sequence: record.sequence
        )
        session.show(standing, in: membership)
    }

    private mutating func loseName(to holder: ListMemberRecord) async throws {
        await dropStart()
        (announced, hasLostName) = (nil, true)
        publisher.heartbeat.update { $0 = nil }
        // A clone has gone on without this folder. After an error, the clone's next start shows that too.
        if holder.store == disk.store { try? await disk.becomeNewDisk() }
        let loss = "another process has become the node \(session.name)"
        guard session.node.outlivesLossOfName else { throw ClientError.leaseLost(loss) }
        advise("\(loss); this one waits until the other has ended")
    }

    private mutating func advise(_ advice: String?) {
        if let advice, advice != lastAdvice { session.logger.warning(advice) }
        lastAdvice = advice
    }

    // MARK: Copies

    /// Begins the next step of a copy. The node has just looked at its data.
    private mutating func carryOut(_ order: NodeStart.Order) async {
        guard let present = start else { return }
        // Rule 10.2. The next `nodeUp` says that the node has data.
        if !order.order.overwrites, isBlank == false { return await dropStart() }
        do {
            // The order may be for an earlier start, or a person may have adopted the data since.
            guard let record = present.record, !record.isSynced, record.refusal == nil,
                record.membership == .joining || record.membership == .member
            else { throw CommandRefusal("the node does not wait for a copy") }
            guard session.node.keepsData else {
                throw CommandRefusal("the members of the list have data, but this node keeps none")
            }
            guard order.isFetched else { return copier.fetch(order, in: present) }
            let marker = try await disk.prepareCopy()
            hasUnconfirmedCopy = true
            copier.copy(order, in: present, marker: marker)
        } catch {
            copier.fail(order, in: present, with: error)
        }
    }

    // MARK: News

    private mutating func tellReadiness(again: Bool = false) {
        let reason = session.unreadyReason.value
        guard let present = start, again || present.unreadyReason != reason else { return }
        start?.unreadyReason = reason
        say(reason == nil ? .nodeReady : .nodeUnready, reason: reason ?? "")
    }

    private func tellWhetherDataIsComplete() {
        guard let isBlank else { return }
        let isComplete = !isBlank && listed?.isSynced == true && listed?.store == disk.store
        guard session.state.value.hasCompleteData != isComplete else { return }
        session.state.update { $0.hasCompleteData = isComplete }
    }

    /// Does nothing unless the node has announced itself.
    private func say(_ kind: LifecycleEvent.Kind, reason: String) {
        if let announced { publisher.say(announced.event(kind, of: session.name, reason: reason)) }
    }
}
