import MusterCore
import MusterJournal
import MusterModel
import MusterWire
import Testing

/// A message with the name of its golden files.
struct GoldenMessage: Sendable, CustomTestStringConvertible {
    let name: String
    let type: MessageType
    let record: OutgoingRecord

    var testDescription: String { name }
}

/// Each message with all optional members, some messages also without them, and a decision for each
/// kind of cause.
enum GoldenMessages {
    static let all: [GoldenMessage] =
        inputs.map(\.golden) + journal + views + GoldenListMessages.all

    struct Input: Sendable {
        let name: String
        let message: InputMessage

        var golden: GoldenMessage {
            GoldenMessage(name: name, type: message.type, record: message.outgoing(origin))
        }
    }

    static let origin = EventOrigin(
        id: "e-1", source: "/nodes/n3", time: Sample.time(0), correlation: "c-1",
        causation: "e-0", traceParent: "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
        traceState: "vendor=1")

    static let inputs: [Input] = facts + heartbeats + requests + Sample.listInputs.map(input)

    private static func input(_ name: String, _ content: InputMessage.Content) -> Input {
        Input(name: name, message: InputMessage(Sample.cluster, content))
    }

    private static let facts: [Input] = {
        let identity = Sample.identity
        let opinion = NodeOpinion(node: Sample.n3, observer: Sample.alice, reason: "no route")
        let least = CommandReport(command: Sample.commandID, executor: identity, detail: "")
        let unsupported = CommandFailure(code: .unsupported, retryable: false, leaderHint: nil)
        var stated = Sample.sized
        stated.incarnation = Sample.incarnation
        let facts: [(String, Fact)] = [
            ("nodeUp", .nodeUp(Sample.up)), ("nodeUp.least", .nodeUp(Sample.upLeast)),
            ("nodeUp.later", .nodeUp(Sample.upLater)),
            ("nodeUp.unable", .nodeUp(Sample.upUnable)),
            ("groupObserved.limits", .groupObserved(Sample.limits)),
            ("groupObserved.typedProblem", .groupObserved(Sample.typedProblem)),
            ("nodeGroups", .nodeGroups(identity, version: 4, Sample.listed)),
            ("nodeStopping", .nodeStopping(identity)),
            ("nodeReportedDown", .nodeReportedDown(opinion)),
            ("nodeReportedUp", .nodeReportedUp(opinion)),
            ("nodeLeaving", .nodeLeaving(identity, reason: "decommissioned")),
            ("groupObserved", .groupObserved(Sample.report)),
            (
                "groupObserved.later",
                .groupObserved(
                    GroupsReport(
                        observer: identity, groups: [Sample.sized],
                        problems: [Sample.problem, Sample.problemLeast]))
            ),
            ("groupObserved.settings", .groupObserved(Sample.settingsReport)),
            ("nodeUp.settings", .nodeUp(Sample.upWithSettings)),
            ("groupObserved.inventory", .groupObserved(Sample.inventoryReport)),
            ("groupObserved.permits", .groupObserved(Sample.permitsReport)),
            ("groupObserved.space", .groupObserved(Sample.spaceReport)),
            ("groupObserved.repeated", .groupObserved(Sample.repeatingReport)),
            ("nodeGroups.gone", .nodeGroups(identity, version: 2, Sample.shortenedList)),
            ("groupDeleted", .groupDeleted(identity, group: Sample.g2)),
            (
                "groupObserved.incarnation",
                .groupObserved(GroupsReport(observer: identity, groups: [stated]))
            ),
            (
                "groupDeleted.incarnation",
                .groupDeleted(identity, group: Sample.g2, incarnation: Sample.incarnation)
            ),
            ("syncStarted", .syncStarted(identity, group: Sample.g1, source: Sample.n1)),
            ("synced", .synced(identity, group: Sample.g1, index: LogIndex(.max))),
            (
                "syncFailed",
                .syncFailed(identity, group: Sample.g1, reason: "disk full", retryable: false)
            ),
            ("commandSucceeded", .commandSucceeded(Sample.commandReport)),
            ("commandFailed", .commandFailed(Sample.commandReport, Sample.failure)),
            ("commandFailed.veto", .commandFailed(Sample.commandReport, Sample.veto)),
            ("commandFailed.least", .commandFailed(least, unsupported)),
            ("commandOutcomeUnknown", .commandOutcomeUnknown(least)),
        ]
        return facts.map { input($0.0, .fact($0.1)) }
    }()

    private static let heartbeats: [Input] = [
        input(
            "heartbeat",
            .heartbeat(
                Heartbeat(
                    identity: Sample.identity, boot: Sample.store(99),
                    copies: [
                        CopyProgress(group: Sample.g1, bytes: 1 << 40, bytesTotal: 1 << 41),
                        CopyProgress(group: Sample.g2, bytes: 0, bytesTotal: nil),
                    ]))),
        input("heartbeat.started", .heartbeat(Sample.startedHeartbeat)),
        input("heartbeat.answer", .heartbeat(Sample.answeringHeartbeat)),
        input(
            "permitRequested",
            .request(
                Sample.request(
                    .permit(node: Sample.n3, lasting: .seconds(900)), full: true))),
        input(
            "finishRequested",
            .request(
                Sample.permitRequest(
                    .finish(node: Sample.n3, settling: .seconds(10), needsBoot: true)))),
        input(
            "heartbeat.least",
            .heartbeat(
                Heartbeat(identity: Sample.identity, boot: Sample.store(99), copies: []))),
        input("groupObserved.soft", .report(Sample.report)),
    ]

    private static let requests: [Input] = {
        let requests: [(String, Request.Action, Bool)] = [
            ("configureRequested", .configure(Sample.patch), true),
            ("configureRequested.least", .configure(PolicyPatch()), false),
            (
                "addRequested",
                .add(
                    node: Sample.n3, role: .voter, groups: .list([Sample.g2, Sample.g1]),
                    wipe: Sample.store(2)), true
            ),
            (
                "addRequested.least",
                .add(node: Sample.n3, role: .readonly, groups: .all, wipe: nil), false
            ),
            ("removeRequested", .remove(node: Sample.n3), true),
            ("promoteRequested", .promote(node: Sample.n3), true),
            ("demoteRequested", .demote(node: Sample.n3), true),
            ("transferRequested", .transfer(group: Sample.g1, to: Sample.n3), true),
            ("replaceRequested", .replace(node: Sample.n3, with: Sample.n1), true),
            ("replaceRequested.least", .replace(node: Sample.n3, with: nil), false),
            ("cancelRequested", .cancel(node: Sample.n3), true),
            ("extendRequested", .extend(node: Sample.n3, by: .seconds(90)), true),
            ("holdRequested", .hold(node: Sample.n3, lasting: .seconds(1800)), true),
            ("releaseRequested", .release(node: Sample.n3), true),
            ("pauseRequested", .pause(lasting: .seconds(7200)), true),
            ("resumeRequested", .resume, true),
            ("retryRequested", .retry(node: Sample.n3), true),
            ("readdressRequested", .readdress(node: Sample.n3), true),
            (
                "permitRequested.named",
                .named(
                    Sample.claimName, .permit(node: Sample.n3, lasting: .seconds(900))),
                true
            ),
            (
                "finishRequested.named",
                .named(
                    Sample.claimName,
                    .finish(node: Sample.n3, settling: .seconds(5), needsBoot: true)), true
            ),
            ("configureRequested.release", .configure(Sample.releasePatch), false),
            (
                "pauseRequested.named", .named(Sample.claimName, .pause(lasting: .seconds(900))),
                true
            ),
            ("approveRequested", .approve(SequenceNumber(1844)), true),
            ("adoptRequested", .adopt(node: Sample.n1), true),
            ("adoptRequested.least", .adopt(node: nil), false),
            ("forgetRequested", .forget(node: Sample.n3), true),
            ("forgetRequested.least", .forget(node: nil), false),
            ("drainRequested", .drain(node: Sample.n3), true), ("placeRequested", .place, true),
            ("cancelMoveRequested", .cancelMove(group: Sample.g1), true),
            ("moveRequested", .move(group: Sample.g1, from: Sample.n1, to: Sample.n3), true),
        ]
        return requests.map { input($0.0, .request(Sample.request($0.1, full: $0.2))) }
    }()

    static let envelope = JournalEnvelope(
        cluster: Sample.cluster, sequence: SequenceNumber(1844), previous: Sample.hash(4))

    /// The decisions with the names of their golden files. If an input is the cause, the decision
    /// contains its event.
    static let decisions: [(name: String, decision: Decision)] = {
        let position = Position(TopicPartition(.events, 3), Offset(17))
        let input = InputMessage(Sample.cluster, .fact(.nodeStopping(Sample.identity)))
        let value = input.outgoing(origin).value ?? []
        let event = CloudEvent(
            id: "e-1", source: "/nodes/n3", type: input.type.name, correlation: "c-1",
            traceParent: origin.traceParent, traceState: origin.traceState)
        let cause = Decision.Cause.input(
            position, appended: Sample.time(-2), event: event.structuredForm(value: value))
        let step = Subject.old(.step(Sample.n3, Sample.g1))
        let least: [(String, Decision.Cause)] = [
            ("decision.liveness", .timer(.liveness)),
            ("decision.removal", .timer(.removal(Sample.n3))),
            ("decision.saga", .timer(.change(Sample.n3))), ("decision.step", .timer(step)),
            ("decision.sight", .timer(.blindness(Sample.blindness))),
            ("decision.sight.clear", .timer(.blindness(nil))),
            ("decision.placement", .timer(.placement)),
            ("decision.move", .timer(.old(.move(Sample.g1)))),
            ("decision.unreadable", .manager(.unreadable(position, appended: Sample.time(-2)))),
            (
                "decision.skipped",
                .manager(.skipped(SequenceNumber(1843), Sample.hash(3), reason: "bad disk"))
            ),
            ("decision.restored", .manager(.restored(taken: Sample.time(-9), reason: "a move"))),
            (
                "decision.inputsLost",
                .manager(
                    .inputsLost(
                        position.partition, from: Offset(17), next: Offset(40), reason: "a bad disk"
                    ))
            ),
        ]
        let full = Sample.decision(cause, Sample.firstEvents, full: true)
        let later = Sample.decision(cause, Sample.laterEvents, full: false)
        let others = least.map { name, cause in
            (name, Sample.decision(cause, [.node(.returned(Sample.n3))], full: false))
        }
        let seats = Sample.decision(.timer(.seats(Sample.g1)), Sample.seatEvents, full: false)
        return [("decision", full)] + others + [
            ("decision.later", later), ("decision.seats", seats),
            ("decision.histories", Sample.decision(cause, Sample.historyEvents, full: false)),
            ("decision.log", Sample.decision(cause, Sample.logEvents, full: false)),
            ("decision.inventory", Sample.decision(cause, Sample.inventoryEvents, full: false)),
            ("decision.authority", Sample.authorityDecision),
            ("decision.copies", Sample.decision(cause, Sample.copyEvents, full: false)),
            ("decision.risks", Sample.decision(cause, Sample.endOfRisks, full: false)),
            ("decision.permits", Sample.permitDecision()),
            ("decision.settings", Sample.decision(cause, Sample.settingsEvents, full: false)),
            ("decision.claims", Sample.decision(cause, Sample.claimEvents, full: false)),
            (
                "decision.list",
                Sample.decision(
                    .timer(.announcements(MembershipVersion(4))), Sample.listEvents, full: false)
            ),
            ("decision.gate", Sample.gateDecision(cause)),
            ("decision.space", Sample.decision(cause, Sample.spaceEvents, full: false)),
        ]
    }()

    private static let journal: [GoldenMessage] =
        decisions.map { name, decision in
            let record = JournalRecord(envelope, decision)
            return GoldenMessage(
                name: name, type: .decision,
                record: record.outgoing(value: record.bytes, hash: Sample.hash(5)))
        } + [GoldenMessage(name: "journal", type: .journal, record: header.outgoing(partition: 3))]

    static let header = JournalHeader(log: Sample.store(77), partitions: 12)

    static let commands: [CommandRecord] = (Sample.actions + [.updateAddress(overwrites: true)]).map
    { action in
        CommandRecord(
            cluster: Sample.cluster, id: Sample.commandID, command: Sample.command(action),
            correlation: "c-1")
    }

    static let snapshots: [(name: String, snapshot: Snapshot)] = [
        (
            "snapshot",
            Snapshot(
                journalOffset: Offset(5000), headOffset: Offset(4990), foldVersion: 1,
                state: Sample.state)
        ),
        (
            "snapshot.least",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: ClusterState(id: Sample.cluster, genesis: Sample.hash(1)))
        ),
        (
            "snapshot.later",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1, state: Sample.laterState)
        ),
        (
            "snapshot.histories",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.historyState)
        ),
        (
            "snapshot.space",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1, state: Sample.spaceState)
        ),
        (
            "snapshot.elections",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.electionState)
        ),
        (
            "snapshot.partial-failure",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.partialFailureState)
        ),
        (
            "snapshot.endedHold",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.endedHoldState)
        ),
        (
            "snapshot.claims",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1, state: Sample.claimState)
        ),
        (
            "snapshot.arrival",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.arrivalState)
        ),
        (
            "snapshot.unsettledSpace",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.unsettledSpaceState)
        ),
        (
            "snapshot.onsets",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1, state: Sample.onsetState)
        ),
        (
            "snapshot.permits",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1, state: Sample.permitState
            )
        ),
        (
            "snapshot.gate",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1, state: Sample.gateState)
        ),
        (
            "snapshot.settings",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.settingsState)
        ),
        (
            "snapshot.inventory",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.inventoryState)
        ),
        (
            "snapshot.authority",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1,
                state: Sample.authorityState)
        ),
        (
            "snapshot.copies",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1, state: Sample.copyState)
        ),
        (
            "snapshot.list",
            Snapshot(
                journalOffset: Offset(1), headOffset: nil, foldVersion: 1, state: Sample.listState)
        ),
    ]

    static let checkpoint: Checkpoint = {
        var positions = SortedMap<TopicPartition, Offset>()
        positions[TopicPartition(.events, 3)] = Offset(18)
        positions[TopicPartition(.requests, 3)] = Offset(2)
        return Checkpoint(
            partition: 3, positions: positions, journalFloor: Offset(4000), foldVersion: 1,
            clusters: [ClusterID(unchecked: "bills"), Sample.cluster])
    }()

    static let manager = ManagerRecord(
        manager: Identifier(high: 1, low: 2), version: "0.2.0", host: "db1", group: "muster",
        started: Sample.time(1), interval: .seconds(10), partitions: [0, 3])

    static let subscription = Subscription(secret: Identifier(high: 5, low: 1), partitions: [0, 3])

    static let forwarded: ForwardedRecords = {
        var stretch = ForwardedRecords.Stretch(at: Position(TopicPartition(.events, 1), Offset(40)))
        stretch.next = Offset(50)
        stretch.copies = [
            ForwardedRecords.Copy(
                offset: Offset(43), appended: Sample.time(1), key: Array("n1".utf8),
                headers: [Header(name: Array("ce_id".utf8), value: Array("7".utf8))],
                value: Array("{}".utf8))
        ]
        return ForwardedRecords(secret: subscription.secret, stretches: [stretch])
    }()

    static let quarantined: [(name: String, record: QuarantineRecord)] = [
        (
            "quarantined",
            QuarantineRecord(
                JSONReadError(
                    sentence: "expected digits alone", pointer: "/start"),
                at: Position(TopicPartition(.events, 3), Offset(17)), key: [],
                headers: [
                    Header(name: Array("ce_id".utf8), value: [0xFF]),
                    Header(name: [], value: nil),
                ],
                value: Array(#"{"start":"-1"}"#.utf8), sha256: Sample.hash(9))
        ),
        (
            "quarantined.least",
            QuarantineRecord(
                JSONReadError(
                    sentence: "no JSON begins so", offset: 1),
                at: Position(TopicPartition(.requests, 0), Offset(0)), key: nil, headers: [],
                value: nil, sha256: Sample.hash(9))
        ),
    ]

    private static let laterMembers: [GoldenMessage] =
        [
            ("member.later", Sample.laterState), ("member.histories", Sample.historyState),
            ("member.inventory", Sample.inventoryState), ("member.gate", Sample.gateState),
            ("member.permits", Sample.permitState), ("member.copies", Sample.copyState),
            ("member.list", Sample.listState), ("member.settings", Sample.settingsState),
        ]
        .compactMap { name, state in
            MemberRecord(state, Sample.n1).map {
                GoldenMessage(name: name, type: .member, record: $0.outgoing(correlation: "c-1"))
            }
        }

    private static let listenedMembers = [MemberRecord(Sample.spaceState, Sample.n1)].compactMap {
        view in
        view.map { view in
            var record = view
            record.listener = 81
            return GoldenMessage(
                name: "member.listener", type: .member, record: record.outgoing(correlation: "c-1"))
        }
    }

    private static let unlistedMembers = [MemberRecord(Sample.state, Sample.n1)].compactMap {
        view in
        view.map { view in
            var record = view
            record.groups[0].isUnlisted = true
            return GoldenMessage(
                name: "member.unlisted", type: .member, record: record.outgoing(correlation: "c-1"))
        }
    }

    private static let leadingMembers = [MemberRecord(Sample.state, Sample.n1)].compactMap {
        view in
        view.map { view in
            var record = view
            (record.groups[0].leader, record.groups[0].term) = (true, Term(7))
            record.groups[0].incarnation = GroupIncarnation(unchecked: "A")
            return GoldenMessage(
                name: "member.leader", type: .member, record: record.outgoing(correlation: "c-1"))
        }
    }

    private static let stoppingMembers = [MemberRecord(Sample.state, Sample.n1)].compactMap {
        view in
        view.map { view in
            var record = view
            record.isStopping = true
            return GoldenMessage(
                name: "member.stopping", type: .member, record: record.outgoing(correlation: "c-1"))
        }
    }

    private static let views: [GoldenMessage] =
        commands.map {
            GoldenMessage(name: $0.type.shortName, type: $0.type, record: $0.outgoing())
        }
        + [Sample.n1, Sample.n3].compactMap { node in
            MemberRecord(Sample.state, node).map {
                GoldenMessage(
                    name: node == Sample.n3 ? "member" : "member.least", type: .member,
                    record: $0.outgoing(correlation: "c-1"))
            }
        }
        + laterMembers + listenedMembers + unlistedMembers + leadingMembers + stoppingMembers
        + snapshots.map { name, snapshot in
            GoldenMessage(name: name, type: .snapshot, record: snapshot.outgoing())
        }
        + [
            GoldenMessage(name: "checkpoint", type: .checkpoint, record: checkpoint.outgoing()),
            GoldenMessage(name: "manager", type: .manager, record: manager.outgoing()),
            GoldenMessage(
                name: "probe", type: .probe,
                record: ProbeRecord(manager: manager.manager).outgoing(name: "0/2500")),
            GoldenMessage(
                name: "subscription", type: .probe,
                record: ProbeRecord(manager: manager.manager, subscription: subscription).outgoing(
                    name: "0/5000")),
            GoldenMessage(
                name: "forwarded", type: .forwarded, record: forwarded.outgoing(name: "7")),
        ]
        + quarantined.map {
            GoldenMessage(name: $0.name, type: .quarantined, record: $0.record.outgoing())
        }
}
