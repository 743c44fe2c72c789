import MusterList
import MusterListMessages
import MusterLog
import MusterModel
import MusterWire

/// What a manager writes for a list of members, with all optional members.
enum GoldenListMessages {
    static let all: [GoldenMessage] =
        commands.map { ListCommandRecord($0, of: Sample.cluster) }.map {
            GoldenMessage(
                name: "list.\($0.type.shortName)", type: $0.type,
                record: $0.outgoing(correlation: "c-1"))
        } + [
            GoldenMessage(name: "list.decision", type: .decision, record: record),
            GoldenMessage(
                name: "list.member", type: .member,
                record: ListMemberRecord(node, in: list).outgoing(correlation: "c-1")),
            GoldenMessage(name: "list.snapshot", type: .snapshot, record: snapshot.outgoing()),
        ]

    static let snapshot = StateSnapshot(
        journalOffset: Offset(9), headOffset: Offset(8), foldVersion: 17, state: list)

    static let decisions: [ListDecision] = {
        let manager = ManagerIdentity(id: Identifier(high: 1, low: 2), version: "0.47.0")
        let position = Position(TopicPartition(.events, 1), Offset(7))
        let input = Array(
            #"{"specversion":"1.0","id":"e","source":"/n1","type":"muster.nodeUp.v1","data":{"event":{}}}"#
                .utf8)
        var first = ListDecision(
            at: Sample.time(1), cause: .input(position, appended: Sample.time(1), event: input),
            manager: manager,
            events: events)
        (first.considered, first.digest, first.principal, first.correlation) = (
            [position], 7, Sample.alice, "c-1"
        )
        (first.evidence.heartbeat, first.evidence.clock) = (Sample.time(0), Sample.time(2))
        (first.evidence.gap, first.evidence.readUpTo) = (gap, position)
        (first.evidence.rivalHeartbeat, first.evidence.provedUntil) = (
            Sample.time(0), Sample.time(1)
        )
        (first.evidence.isMarked, first.statement) = (true, statement)
        let checks: [ListCheck] = [
            .periodic, .node(Sample.n1), .removal(Sample.n1), .blindness(blindness),
            .announcements(change.version),
        ]
        return [first]
            + checks.map {
                ListDecision(at: Sample.time(2), cause: .timer($0), manager: manager, events: [])
            }
    }()

    static let events: [ListEvent] = {
        let (due, request) = (Sample.time(9), RequestID(unchecked: "r-1"))
        let ofNode: [ListEvent.OfNode] = [
            .cameUp(node.profile), .wentDown(reason: "no ping"), .askedToLeave(reason: "sold"),
            .ignored(.synced, why: .noOpenCopy), .reportedGroups,
            .suspected(lastHeard: due, by: Sample.alice),
            .fellSilent(lastHeard: due), .returned, .seenUp(by: Sample.alice),
            .joinRequested(request), .joinAbandoned,
            .joinRefused(refusal), .excluded, .copyOrdered(order), .copyFailed(failure),
            .copyCancelled(.sourceGone),
            .dataGained(.copied), .dataLost(.blank), .added(change), .removalScheduled(due: due),
            .removalRescheduled(due: due, why: .extended), .removalCancelled(why: .heard),
            .removalBlocked(refusal),
            .leaveRefused(refusal), .removed(change, why: .silence), .forgotten, .held(claim),
            .holdEnded(request, why: .expired), .proposed(.join, withheld: refusal),
            .proposalEnded(.removal, why: refusal),
        ]
        let ofList: [ListEvent.OfList] = [
            .configured(list.policy), .confirmed, .paused(claim),
            .pauseEnded(request, why: .request),
            .heartbeatsMissed(gap), .blinded(blindness), .sighted, .announced(change.version),
            .ended,
        ]
        let ofRequest: [ListEvent.OfRequest] = [
            .accepted, .rejected(refusal), .completed, .failed(refusal),
        ]
        return (ofNode + standingChanges.map(ListEvent.OfNode.standing)).map {
            .node(Sample.n1, $0)
        }
            + ofList.map(ListEvent.list)
            + ofRequest.map { .request(request, $0) }
    }()

    static let standingChanges: [StandingChange] = [
        .restated(node.profile), .watched(.marked), .saidReady,
        .saidUnready(reason: "warming up"),
        .rivalAppeared(rival), .rivalRefused, .rivalGone, .displaced(displacement), .reinstated,
        .dataUnconfirmed, .copyUnconfirmed, .dataConfirmed, .mayHaveNewestData, .drained(claim),
        .drainEnded(replacement.request), .replacementRequested(replacement), .replacementEnded,
    ]

    private static let record: OutgoingRecord = {
        var envelope = JournalEnvelope(
            cluster: Sample.cluster, sequence: SequenceNumber(5), previous: Sample.hash(1))
        envelope.lastOfBatch = SequenceNumber(4 + UInt64(decisions.count))
        let entries = decisions.enumerated().map {
            ListBatch.entry($1, number: SequenceNumber(5 + UInt64($0)))
        }
        let value = ListBatch.record(
            envelope, by: decisions[0].manager,
            entries: Array(entries.joined(separator: [UInt8(ascii: ",")])))
        return envelope.outgoing(value: value, hash: SHA256.hash(of: value), correlation: "")
    }()

    private static let disk = Identifier(high: 3, low: 4)
    private static let order = {
        var order = CopyOrder(
            source: Sample.n2, address: "n2:80", store: disk, attempt: 2, overwrites: false)
        order.process = ProcessName(unchecked: "pod-1")
        return order
    }()
    private static let change = MemberChange(
        version: MembershipVersion(4), store: disk, address: "n1:80")
    private static let failure = CopyFailure(
        count: 1, source: Sample.n2, reason: "disk full", retryAt: Sample.time(9))
    private static let refusal = ListRefusal(.held, nodes: [Sample.n1], numbers: [9000])
    private static let claim = Claim(
        since: Sample.time(1), until: Sample.time(9), principal: Sample.alice, reason: "kernel")
    private static let gap = HeartbeatGap(from: Sample.time(0), to: Sample.time(1))
    private static let blindness = Blindness(kind: .lag, count: 11_000, of: 10_000)
    private static let commands = [.syncGroup(order), .addMember(change), .removeMember(change)].map
    {
        ListCommand(Sample.commandID, Sample.n1, $0)
    }

    private static let mark = ProcessMark(
        store: disk, start: Incarnation(2), process: ProcessName(unchecked: "pod-7"),
        address: "n1:80")
    private static let labels = (try? Labels(parsing: ["tier=gold", "rack=4"])) ?? Labels()
    private static let place = LogPlace(partition: 1, time: Sample.time(1))
    private static let statement = Statement(node: Sample.n1, kind: .nodeDown, mark: mark)
    private static let displacement = Displacement(
        by: Sample.n2, from: .disk, since: Sample.time(1))
    private static let replacement = Replacement(
        successor: Sample.n2, request: RequestID(unchecked: "r-1"), acceptsLoss: true)

    private static let statements: Statements = {
        var statements = Statements()
        statements.all = [.init(statement, at: place)]
        return statements
    }()

    private static let rival: Rival = {
        var nodeUp = LifecycleEvent(.nodeUp, of: Sample.n1)
        (nodeUp.address, nodeUp.blank) = ("twin:80", true)
        var rival = Rival(nodeUp, at: place)
        rival.isRefused = true
        return rival
    }()

    private static let node: ListedNode = {
        var node = ListedNode(Sample.n1, at: Sample.time(1))
        (node.profile.mark, node.profile.role, node.profile.zone) = (mark, .replica, "west")
        (node.profile.blank, node.profile.keepsData) = (false, false)
        (node.profile.labels, node.profile.lease) = (labels, .seconds(2))
        (node.profile.founded, node.profile.unreadyReason) = (Sample.time(0), "warming up")
        (node.startPlace, node.statements, node.formerProcesses) = (place, statements, [mark])
        (node.isSaidToBeDown, node.heartbeatKind, node.rival) = (true, .marked, rival)
        (node.displacement, node.replacement, node.drains[nil]) = (displacement, replacement, claim)
        (node.isDataGivenUp, node.isDataUnconfirmed, node.mayHaveNewestData) = (true, true, true)
        node.isCopyUnconfirmed = true
        node.absentSince = Sample.time(1)
        (node.liveness, node.seenUp, node.leavingSince) = (.down, Sample.time(2), Sample.time(3))
        (node.memberSince, node.isSynced, node.isExcluded, node.staysByRequest) = (
            change.version, true, true, true
        )
        node.copy = .init(id: Sample.commandID, order: order, since: Sample.time(1))
        (node.failure, node.refusal, node.requests) = (
            failure, refusal, [RequestID(unchecked: "r-1")]
        )
        node.removal = .init(since: Sample.time(1), due: Sample.time(9))
        node.removal?.blocked = refusal
        node.departure = .init(at: Sample.time(0), why: .leave)
        node.holds[nil] = claim
        node.endedHolds.append(
            .init(
                permit: nil, owner: Sample.alice, end: ClaimEnd(at: Sample.time(1), why: .request)))
        node.trail.append(SequenceNumber(5))
        return node
    }()

    private static let list: MemberList = {
        var list = MemberList(id: Sample.cluster, genesis: Sample.hash(1))
        (list.at, list.version, list.isConfigured, list.origin) = (
            Sample.time(3), change.version, true, .adopted
        )
        (list.policy.sync, list.policy.listed, list.nodes) = (.copy, [Sample.n1], NodeTable([node]))
        list.next[TopicPartition(.events, 1)] = Offset(8)
        list.pauses[nil] = claim
        list.proposals.open = [
            .init(
                id: SequenceNumber(3), .join, of: Sample.n2, since: Sample.time(1),
                withheld: refusal)
        ]
        list.proposals.ended = [.init(id: SequenceNumber(2), why: refusal)]
        (list.restoredAt, list.outageEnd) = (Sample.time(0), Sample.time(1))
        (list.founded, list.unreplacedCount) = (Sample.time(0), 1)
        list.earlyStatements[Sample.n1] = statements
        (list.awaitsConfirmation, list.groupReport) = (
            true, .init(node: Sample.n2, at: Sample.time(1))
        )
        list.blind = .init(since: Sample.time(1), why: blindness)
        (list.recentEvents, list.announcements) = (
            RecentEvents(oldestFirst: [7, 3]), [commands[1]]
        )
        (list.answers, list.forgotten) = (
            [.init(RequestID(unchecked: "r-1"), .failed(refusal))], [Sample.n3]
        )
        list.trail.append(SequenceNumber(1))
        list.rebuildIndex()
        return list
    }()
}
