internal import MusterLog
package import MusterModel
internal import MusterRuntime
internal import MusterWire

/// What does an agent do next? The loop takes inputs and returns effects. It uses no clock, disk or
/// network, so the simulator runs the same code as `Agent`.
///
/// The loop keeps the phase of the process and the last observation, and passes each input to the
/// components that need it. No component knows the loop.
///
/// | component | its question |
/// |---|---|
/// | `CommandTracker` | May this command begin, and has its outcome reached the log? |
/// | `FactOutbox`, `EvidenceSender` | Which messages may be sent now? |
/// | `NodeAnnouncer` | How does the manager learn of this start and its groups? |
/// | `GroupReporter`, `LeadershipCheck` | Which groups must be reported as facts? |
/// | `ProblemReporter`, `InventoryReporter`, `SettingsReporter`, `SpaceReporter` | What else must be reported? |
/// | `RepairGate` | Has the journal recorded the repair that the executor offers? |
/// | `LinkWatch` | Which running members can the server not reach? |
/// | `MembersView` | What has the manager published about the nodes? |
/// | `IdentityCheck` | Does the manager still take this process for the node? |
/// | `StopAnswers` | What is the answer to a question about a planned stop? |
/// | `PermitMemory` | Which permits may the journal have lost? |
///
/// ```
///             ┌────────────── new store ──────────────┐
///             ▼                                       │
/// awaitingFirstObservation ──► announcing ──────► working ──► leaving
///             ▲                    │                  │          │
///             └── append failed ───┘                  ▼          │
///                                      ended ◄──── stopping ◄────┘
/// ```
///
/// An error ends the loop in any phase.
///
/// Invariants:
/// - In the first two phases, no command begins and no heartbeat is sent.
/// - A command is carried out at most once, even after a crash (membership rule 5.3).
/// - The announcement stays true: if the disk loses its data or gets other data without a command,
///   the loop ends, and the driver begins a new start.
///
/// Example: the first call returns `observe`. The input `observed` leads to the `append` of
/// `nodeUp`, and `appended` to the first heartbeat. Later a `command` leads to a `note`, `noted` to
/// `carryOut`, `finished` to a second `note`, and `noted` to the `append` of the outcome.
package struct AgentLoop: Sendable {
    package let settings: AgentSettings
    package let boot: BootID
    package private(set) var identity: NodeIdentity
    package private(set) var phase: Phase = .awaitingFirstObservation
    /// The number of the next start must be higher than this number, which the manager knows; nil
    /// if the counter on the disk is right.
    package private(set) var startToExceed: Incarnation?

    /// The monotonic time of the current call.
    private var now: Duration
    private var heartbeatDue: Duration?
    private var observationDue: Duration?
    private var isObserving = false
    private var lastObservation: NodeObservation?
    /// The engine cluster of the last observation that showed any data.
    private var engine: EngineIdentity?
    /// Whether this start was announced without an engine cluster, and no command has started a
    /// server since. Data that appears then was put on the disk by somebody else.
    private var expectsNoData = false
    /// Whether this start was announced with data whose cluster only a running server may tell. No command explains that data.
    private var hasUnidentifiedData = false
    private var isRefusedForForeignData = false
    /// Why a new start follows the phase `stopping`; nil if the agent just stops.
    private var restartReason: String?

    private var effects: AgentEffectBuffer
    private var brokerClock = BrokerClock()
    private var members = MembersView()
    private var outbox = FactOutbox()
    private var evidenceSender: EvidenceSender
    private var commands: CommandTracker
    private var announcer: NodeAnnouncer
    private var identityCheck: IdentityCheck
    private var groupReporter = GroupReporter()
    private var leadershipCheck = LeadershipCheck()
    private var problemReporter = ProblemReporter()
    private var repairGate = RepairGate()
    private var linkWatch = LinkWatch()
    private var inventoryReporter = InventoryReporter()
    private var settingsReporter = SettingsReporter()
    private var spaceReporter: SpaceReporter
    private var stopAnswers = StopAnswers()
    private var permitMemory: PermitMemory
    private var viewNumbering = ViewNumbering()

    /// The progress of this number of snapshots fits into a heartbeat even with the longest group
    /// names.
    private static let snapshotsPerHeartbeatMax = 64

    /// The phases of an agent.
    package enum Phase: Hashable, Sendable {
        case awaitingFirstObservation
        /// The announcement of the node is not acknowledged yet.
        case announcing
        case working
        /// The node asked to be removed and keeps running, at most until this time.
        case leaving(since: Duration, until: Duration)
        /// No command begins. The agent waits for commands in progress until this time.
        case stopping(until: Duration)
        case ended
    }

    /// An agent at the start of its process.
    ///
    /// - Parameters:
    ///   - identity: includes the durable number of this start.
    ///   - memory: the notes of earlier processes.
    ///   - tokens: the loop uses only higher tokens, because results for an earlier loop may still
    ///     arrive.
    package init(
        settings: AgentSettings, identity: NodeIdentity, boot: BootID, memory: AgentMemory,
        now: Duration, after tokens: UInt64 = 0
    ) {
        self.settings = settings
        self.identity = identity
        self.boot = boot
        self.now = now
        effects = AgentEffectBuffer(lastToken: tokens)
        evidenceSender = EvidenceSender(cluster: settings.cluster, boot: boot)
        commands = CommandTracker(cluster: settings.cluster)
        announcer = NodeAnnouncer(settings: settings, boot: boot)
        identityCheck = IdentityCheck(now: now)
        spaceReporter = SpaceReporter(observationInterval: settings.observationInterval)
        permitMemory = PermitMemory(memory)
        commands.restore(from: memory, &outbox)
    }

    /// Handles inputs in order.
    package mutating func handle(_ inputs: [AgentInput], now: Duration) -> [AgentEffect] {
        self.now = max(self.now, now)
        for input in inputs where phase != .ended { handle(input) }
        if phase != .ended { performDueWork() }
        return effects.takeAll()
    }

    /// When to call the loop at the latest; nil if only an input can lead to work.
    package var wakeUp: Duration? {
        var moments = [heartbeatDue, isObserving ? nil : observationDue ?? now]
        if outbox.hasFactToSend(isNodeAnnounced: isAnnounced) { moments.append(outbox.retryAt) }
        switch phase {
        case .leaving(_, let until), .stopping(let until): moments.append(until)
        case .awaitingFirstObservation, .announcing, .working, .ended: break
        }
        return moments.compactMap { $0 }.min()
    }

    var surroundings: Surroundings { members.surroundings(of: identity) }

    private var isAnnounced: Bool { phase != .awaitingFirstObservation && phase != .announcing }
    private var isStopping: Bool { if case .stopping = phase { true } else { false } }
    private var isSupersededByLaterStart: Bool { members.hasLaterStart(than: identity) }
    private var ownRecord: MemberRecord? { members.record(ofStart: identity) }

    private mutating func handle(_ input: AgentInput) {
        switch input {
        case .command(let record): handleCommand(record)
        case .member(let record): handleMemberRecord(record)
        case .memberDeleted(let key): handleDeletedMemberRecord(key)
        case .appended(let token, let time): handleAcknowledgement(token, appendedAt: time)
        case .appendFailed(let token, let error): handleFailedAppend(token, error)
        case .noted(let token): finishNote(token, failure: nil)
        case .noteFailed(let token, let reason): finishNote(token, failure: reason)
        case .observed(let observation): handleObservation(observation)
        case .notObserved(let problem): handleFailedObservation(problem)
        case .repairEnded: repairGate.finish()
        case .answered(let machine, let check):
            if stopAnswers.complete(machine, check) { heartbeatDue = now }
        case .diskReplaced(let reason):
            isObserving = false
            // No message may make the manager believe that the earlier disk is still in use.
            if heartbeatDue == nil, phase == .awaitingFirstObservation {
                return halt(.needsNewStart(reason))
            }
            // The command in progress may be what has cleared the disk.
            if !commands.hasCommandInProgress { restartGracefully(reason) }
        case .failed(let error): halt(error)
        case .progress(let id, let progress): commands.noteProgress(of: id, progress)
        case .finished(let id, let outcome):
            guard commands.isRunning(id) else { return }
            observationDue = now
            commands.executorFinished(
                id, outcome, on: identity,
                isInMemberList: members.records.values.contains { $0.version != nil }, &outbox,
                &effects)
        case .storeRenewed(let id, let identity): continueWithNewStore(identity, after: id)
        case .storeKept(let id, let reason):
            guard commands.isRunning(id) else { return }
            commands.end(id, .failed(.failed, retryable: false, reason), &effects)
        case .said(let fact): outbox.add(fact, .other)
        case .stop(let leave, let reason): stop(leave: leave, reason: reason)
        }
    }

    private mutating func performDueWork() {
        resolveCompetingStart()
        if phase == .ended { return }
        let workingRecord = phase == .working ? ownRecord : nil
        if identityCheck.isMistakenForStopping(in: workingRecord, now: now),
            !commands.hasCommandInProgress
        {
            restartGracefully("the cluster expects this start to stop, but nobody has stopped it")
        }
        if observationDue.map({ now >= $0 }) ?? true, !isObserving {
            isObserving = true
            observationDue = now + settings.observationInterval
            viewNumbering.beginObservation(members.records)
            stopAnswers.beginObservation(for: ownRecord?.question, now: now)
            effects.append(.observe)
        }
        if isAnnounced {
            if let time = brokerClock.latest(now) {
                commands.admitWaitingCommands(
                    brokerTime: time, isAgentStopping: isStopping, &outbox, &effects)
            }
            if ownRecord != nil {
                permitMemory.noteChanges(
                    by: identity, brokerTime: brokerClock.latest(now), &outbox, &effects)
            }
            permitMemory.repeatIfDue(by: identity, now: now, &outbox, &effects)
            if heartbeatDue.map({ now >= $0 }) ?? true { sendHeartbeat() }
        }
        advanceShutdown()
        outbox.send(to: settings.cluster, isNodeAnnounced: isAnnounced, now: now, &effects)
    }

    private mutating func sendHeartbeat() {
        heartbeatDue = now + settings.heartbeatInterval
        guard evidenceSender.hasRoomForHeartbeat, !isSupersededByLaterStart else { return }
        let commanded = commands.runningCopies
        let snapshots = (lastObservation?.copies ?? []).filter { each in
            !commanded.contains { $0.group == each.group }
        }
        let copies = (commanded + snapshots.prefix(Self.snapshotsPerHeartbeatMax)).sorted {
            $0.group < $1.group
        }
        var heartbeat = Heartbeat(identity: identity, boot: boot, copies: copies)
        heartbeat.serverStart = lastObservation?.serverStart
        heartbeat.answersQuestions = true
        // A permit follows from the answer, so the manager must first get what may speak against it.
        if !outbox.contains(.inventory), !outbox.contains(.permits) {
            heartbeat.answer = stopAnswers.answer(now: now)
        }
        evidenceSender.sendHeartbeat(heartbeat, now: now, &effects)
    }

    // MARK: Commands

    private mutating func handleCommand(_ record: CommandRecord) {
        let command = record.command
        guard record.cluster == settings.cluster, command.executor == identity,
            !commands.knows(record.id)
        else { return }
        if case .observeGroup = command.action {
            observationDue = now
            return
        }
        commands.enqueue(command, id: record.id)
    }

    private mutating func finishNote(_ token: UInt64, failure: String?) {
        permitMemory.finishNote(token, failure: failure, &effects)
        guard let id = commands.finishNote(token, failure: failure, &outbox, &effects),
            let command = commands.start(
                id, on: identity, observation: lastObservation, brokerTime: brokerClock.latest(now),
                &outbox, &effects)
        else { return }
        var work = members.work(for: command, id: id, in: settings.cluster)
        if let group = command.group, let version = command.require?.version {
            work.requiredMembers = viewNumbering.members(of: group, since: version)
        }
        switch command.action {
        case .startMember, .syncGroup: if !hasUnidentifiedData { expectsNoData = false }
        default: break
        }
        effects.append(.carryOut(work))
    }

    /// The outcome of the command that has cleared the disk is still reported for the old store.
    private mutating func continueWithNewStore(_ new: NodeIdentity, after id: CommandID) {
        identity = new
        lastObservation = nil
        announcer.resetForNewStore()
        groupReporter.forgetAllReports()
        if phase == .working { phase = .awaitingFirstObservation }
        commands.end(id, .succeeded(detail: "the node has a blank disk, \(new.store)"), &effects)
        observationDue = now
    }

    // MARK: Results of appends

    private mutating func handleAcknowledgement(_ token: UInt64, appendedAt time: Timestamp) {
        effects.logIfChanged("log", .warning, "")
        if let sentAt = evidenceSender.finishAppend(token, isAcknowledged: true) {
            // The log answers again, and the reports about groups wait for the permits.
            if outbox.contains(.permits) { outbox.endBackoff() }
            return brokerClock.note(time, sent: sentAt)
        }
        guard let index = outbox.index(ofAppend: token) else { return }
        let entry = outbox.acknowledge(at: index)
        brokerClock.note(time, sent: entry.sentAt)
        if entry.isPartOfAnnouncement { announcer.acknowledgePart(entry.kind, appendedAt: time) }
        switch entry.kind {
        case .nodeUp:
            if phase == .announcing { phase = .working }
        case .groupReport(let state): groupReporter.acknowledge(state, at: index, now: now, &outbox)
        case .commandOutcome(let id):
            commands.outcomeWasAcknowledged(id, brokerTime: brokerClock.latest(now), &effects)
        case .permits: if ownRecord?.question != nil { heartbeatDue = now }
        case .groupList, .problems, .space, .inventory, .settings, .other: break
        }
    }

    private mutating func handleFailedAppend(_ token: UInt64, _ error: LogError) {
        let isEvidence = evidenceSender.finishAppend(token, isAcknowledged: false) != nil
        let index = outbox.index(ofAppend: token)
        if let index, outbox.entries[index].isPartOfAnnouncement { announcer.noteFailedPart() }
        switch error {
        case .unreadable where isEvidence:
            effects.logIfChanged("left out", .error, "a report was not published: \(error)")
        case .tooLarge, .unreadable:
            if let index {
                let kind = outbox.entries[index].fact.kind
                outbox.discard(at: index)
                effects.logIfChanged(
                    "left out \(kind)", .error, "a fact was not published, \(kind): \(error)")
            }
        case _ where error.isTransient:
            effects.logIfChanged(
                "log", .warning, "the agent tries again: \(error)")
            permitMemory.reportFirst(by: identity, &outbox)
            if let index { retryUnlessOutdated(at: index) }
        // Nothing can be appended until a person helps.
        default: return halt(.log(error))
        }
        if isEvidence || index == nil { return }
        outbox.backOff(now: now)
        if !isAnnounced {
            announcer.withdrawFirstAnnouncement(&outbox)
            phase = .awaitingFirstObservation
            observationDue = outbox.retryAt
        }
    }

    private mutating func retryUnlessOutdated(at index: Int) {
        let entry = outbox.entries[index]
        if entry.isGroupReport { groupReporter.expectLateReport(now: now) }
        let isRepeatingAnnouncement = phase == .working && announcer.announcedAt == nil
        if entry.isSuperseded {
            outbox.discard(at: index)
        } else if isRepeatingAnnouncement, entry.isPartOfAnnouncement {
            outbox.discard(at: index)
            announcer.withdrawRepeatedAnnouncement(&outbox)
        } else {
            outbox.markForRetry(at: index)
        }
    }

    // MARK: Observations

    private mutating func handleObservation(_ observation: NodeObservation) {
        if let store = observation.store, store != identity.store {
            // The store was renewed while this observation was on its way.
            isObserving = false
        } else if showsUnexpectedlyEmptyDisk(observation) {
            // The announced disk does not exist any more.
            restartGracefully("the data of the node is gone: its disk is empty now")
        } else {
            var observation = observation
            viewNumbering.fillInMissingNumbers(&observation.groups, by: identity)
            report(observation)
            if let question = stopAnswers.observed(observation) {
                effects.append(.answer(question))
            }
        }
    }

    private mutating func handleFailedObservation(_ problem: NodeProblem) {
        isObserving = false
        let what = phase == .awaitingFirstObservation ? ", so the node is not announced yet" : ""
        effects.logIfChanged(
            "observation", .warning,
            "the servers of the node cannot be observed\(what): \(problem.sentence)")
        // Warnings about the harm of removing this node are kept: a removal is most likely now.
        reportProblems([problem] + (lastObservation?.problems.filter(\.followsRemoval) ?? []))
        if let question = stopAnswers.observed(nil) { effects.append(.answer(question)) }
    }

    /// Whether the node had data and has none now, without a command that cleared it.
    private func showsUnexpectedlyEmptyDisk(_ observation: NodeObservation) -> Bool {
        // The data may have vanished before this start has seen it.
        guard phase == .working, let lastObservation,
            !lastObservation.blank || observation.hasLostData
        else {
            return false
        }
        return observation.isBasedOnDiskFiles && observation.blank
            && !commands.hasCommandInProgress
    }

    private mutating func report(_ observation: NodeObservation) {
        isObserving = false
        // An announcement that cannot be sent now would be outdated when it is sent.
        if phase == .awaitingFirstObservation, now < outbox.retryAt || isSupersededByLaterStart {
            return
        }
        let before = lastObservation
        logFindings(of: observation, after: before)
        if let new = observation.engine {
            let name = observation.printedCluster ?? new.cluster
            // If the data differs from the announcement, a new start must announce the present
            // data.
            if phase != .awaitingFirstObservation, expectsNoData {
                return halt(.needsNewStart("the disk has got data of the cluster \(name)"))
            }
            if phase != .awaitingFirstObservation, let engine, engine != new {
                return halt(
                    .needsNewStart(
                        "the servers of the node have data of another cluster, \(name)"))
            }
            engine = new
        }
        lastObservation = observation
        if phase == .awaitingFirstObservation {
            phase = .announcing
            expectsNoData =
                (observation.isBasedOnDiskFiles || observation.isStated)
                && observation.engine == nil
            hasUnidentifiedData = observation.isStated && !observation.blank
            announcer.announce(identity, observation, &outbox)
            permitMemory.reportFirst(by: identity, &outbox)
        } else if isAnnouncementOverridden {
            announcer.repeatAnnouncement(identity, observation, &outbox)
        } else if let before {
            reportChangedGroupList(observation, after: before)
        }
        // The space follows the announcement at once, because moves to a new node may begin then.
        spaceReporter.reportIfDue(observation, by: identity, now: now, &outbox)
        guard isAnnounced else { return }
        let brokenLinks = linkWatch.problem(
            of: identity.node, unreached: observation.unreached, reached: observation.reached,
            among: members, now: now)
        reportProblems(
            [brokenLinks].compactMap(\.self) + observation.problems, repairs: observation.repairs,
            returned: linkWatch.returned)
        if phase == .working,
            let repairs = repairGate.begin(observation.repairs, recorded: ownRecord?.problems ?? [])
        {
            effects.append(.repair(repairs))
        }
        if let record = ownRecord {
            reportInventory(observation, ownRecord: record)
            settingsReporter.reportIfChanged(
                observation, after: record, by: identity, now: now, &outbox)
            repeatWhatManagerLacks(observation, ownRecord: record)
        }
        if observation.groups.isEmpty || outbox.contains(.permits) { return }
        let unchanged = groupReporter.reportChanges(
            in: observation.groups, by: identity, now: now, &outbox)
        evidenceSender.sendReports(about: unchanged, by: identity, now: now, &effects)
    }

    private mutating func logFindings(of observation: NodeObservation, after last: NodeObservation?)
    {
        effects.logIfChanged("observation", .warning, "")
        effects.logIfChanged("remarks", .notice, observation.remarks.joined(separator: "; "))
        effects.logIfChanged(
            "problems", .warning,
            (observation.repairs + observation.problems.present).limited.map(\.sentence)
                .joined(separator: "; "))
        // A single report may lack its view because the members were changing.
        let earlier = last?.groupsLedWithoutView ?? []
        let names = observation.groupsLedWithoutView.filter(earlier.contains).map(\.text)
        let isExplained = observation.problems.contains { $0.code == .accessRefused }
        effects.logIfChanged(
            "views", .warning,
            names.isEmpty || isExplained
                ? ""
                : "this node leads \(names.joined(separator: " ")) but reports no `view`, so Muster "
                    + "does not know who is healthy there, and changes nothing")
    }

    /// Whether the manager still knows an earlier start, long after this start was announced. That
    /// happens if the announcement of the earlier start reaches the log last.
    private var isAnnouncementOverridden: Bool {
        guard phase == .working, let record = members[identity.node],
            record.store == identity.store, record.start < identity.start,
            let announced = announcer.announcedAt, let time = brokerClock.latest(now)
        else { return false }
        return time - announced > .seconds(10)
    }

    private mutating func reportChangedGroupList(
        _ observation: NodeObservation, after before: NodeObservation
    ) {
        let ended = observation.groupsEnded(since: before)
        groupReporter.forgetEndedGroups(ended, now: now, &outbox)
        for group in observation.deleted where phase != .announcing {
            let incarnation = before.groups.first { $0.group == group }?.incarnation
            outbox.add(.groupDeleted(identity, group: group, incarnation: incarnation), .other)
        }
        let recreated = ended.filter { observation.list.entry($0) != nil }
        if !recreated.isEmpty || before.list.map(\.group) != observation.list.map(\.group)
            || before.list.map(\.capabilities) != observation.list.map(\.capabilities)
        {
            announceGroups(
                of: observation, known: before.list.filter { !recreated.contains($0.group) })
        }
    }

    private mutating func repeatWhatManagerLacks(
        _ observation: NodeObservation, ownRecord record: MemberRecord
    ) {
        let unlisted = announcer.groupsUnlistedByManager(in: record, outbox)
        if unlisted.contains(where: { observation.list.entry($0) != nil }) {
            announceGroups(
                of: observation, known: observation.list.filter { !unlisted.contains($0.group) })
        }
        let mismatched = leadershipCheck.groupsToReportAgain(
            in: observation, ownRecord: record, members, now: now)
        if mismatched.isEmpty { return }
        for group in mismatched { groupReporter.forgetReport(about: group) }
        let unknown = Set(mismatched).subtracting(record.groups.map(\.group))
        if !unknown.isEmpty {
            announceGroups(
                of: observation, known: observation.list.filter { !unknown.contains($0.group) })
        }
    }

    private mutating func announceGroups(of observation: NodeObservation, known: [NodeGroup]) {
        announcer.announceChange(
            from: known, to: observation, of: identity,
            managerReadsDifferences: evidenceSender.managerReadsDifferences, &outbox)
    }

    private mutating func reportProblems(
        _ problems: [NodeProblem], repairs: [NodeProblem] = [], returned: [NodeID] = []
    ) {
        let record = members.record(ofStore: identity)
        // A stopped server is no problem on a node that is not a member.
        let isMember = record?.needsItsServer ?? true
        problemReporter.note(
            isMember ? problems : problems.filter { $0.code != .serverDown }, repairs: repairs,
            returned: returned, now: now)
        guard
            let changed = problemReporter.problemsToPublish(
                after: record?.problems ?? [], of: record?.store, now: now)
        else { return }
        outbox.removeUnsent { $0.kind == .problems }
        let report = GroupsReport(observer: identity, groups: [], problems: changed)
        outbox.add(.groupObserved(report), .problems)
    }

    private mutating func reportInventory(
        _ observation: NodeObservation, ownRecord record: MemberRecord
    ) {
        guard observation.id != nil || observation.protected != nil,
            let changed = inventoryReporter.inventoryToPublish(
                in: observation, on: identity.store, after: record.inventory, now: now)
        else { return }
        outbox.removeUnsent { $0.kind == .inventory }
        var report = GroupsReport(observer: identity, groups: [])
        report.inventory = changed
        outbox.add(.groupObserved(report), .inventory)
    }

    // MARK: The node's record in the members view

    private mutating func handleMemberRecord(_ record: MemberRecord) {
        guard record.cluster == settings.cluster else { return }
        let asked = members[record.node]?.question
        guard members.update(with: record) else { return }
        permitMemory.see(record)
        guard record.node == identity.node else { return }
        if record.question != nil, record.question != asked {
            observationDue = now
            permitMemory.reportFirst(by: identity, &outbox)
        }
        identityCheck.noteRecord(record, now: now)
        if identityCheck.wasCurrent, isSupersededByLaterStart { return haltForNewerProcess(record) }
        // A record from before the announcement is about the node's previous store.
        if record.store != identity.store, let announcedAt = announcer.announcedAt,
            record.at >= announcedAt
        {
            return handleRecordOfOtherStore(record, announcedAt: announcedAt)
        }
        guard record.store == identity.store, record.start == identity.start else { return }
        identityCheck.noteRecordOfOwnStart(record, announcedAt: announcer.announcedAt)
        evidenceSender.follow(listener: record.listener)
        effects.logIfChanged(
            "refusal", .warning,
            record.refusal.map { "the cluster does not accept this node: \($0.sentence)" } ?? "")
        groupReporter.compareLeaderships(with: record, now: now)
        if record.refusal?.code == .foreign { isRefusedForForeignData = true }
        if record.refusal == nil, isRefusedForForeignData || lastObservation?.isForeign == true,
            let engine = lastObservation?.engine
        {
            isRefusedForForeignData = false
            lastObservation?.isForeign = false
            // The manager has ignored the node's reports while it refused the node.
            groupReporter.forgetAllReports()
            effects.append(.rebindStore(engine.cluster))
        }
    }

    /// Rule 1.13: a manager ignores the heartbeats of a forgotten node. An agent that was only cut off
    /// therefore starts again, so that its node can be stopped or can rejoin.
    private mutating func handleDeletedMemberRecord(_ key: [UInt8]) {
        guard let node = MemberKey.node(of: key, in: settings.cluster) else { return }
        if node == identity.node, ownRecord != nil {
            restartGracefully("the cluster has forgotten this node")
        }
        members.dropIfRemoved(node)
    }

    private mutating func handleRecordOfOtherStore(_ record: MemberRecord, announcedAt: Timestamp) {
        effects.logIfChanged(
            "store \(record.store)", .warning,
            "the cluster knows \(identity.node) with disk \(record.store), but this disk is "
                + "\(identity.store): another machine uses this name (a wrong --node), "
                + "or the disk was replaced; see "
                + "`\(CommandText("node", identity.node.text, of: settings.cluster))`, and stop the "
                + "wrong agent")
        let reason = identityCheck.restartReason(
            afterRecordOfOtherStore: record, announcedAt: announcedAt, isWorking: phase == .working)
        if let reason { restartGracefully(reason) }
    }

    /// Rule 1.3: waits, halts or restarts if another process has used this store.
    private mutating func resolveCompetingStart() {
        guard let record = members.record(ofStore: identity),
            let status = identityCheck.competingStart(
                in: record, of: identity, announcedAt: announcer.announcedAt, now: now), !isStopping
        else { return }
        switch status {
        case .tooEarlyToTell: break
        case .notDownYet where settings.waitsForLaterStart:
            effects.logIfChanged(
                "later start", .warning,
                "the cluster knows start \(record.start) of \(identity.node), and this is start "
                    + "\(identity.start): the disk was set back, or a copy of it is in use; the "
                    + "agent waits until the cluster has missed the other start")
        case .notDownYet, .ranConcurrently:
            if isSupersededByLaterStart { haltForNewerProcess(record) }
        case .endedBeforeThisProcess:
            startToExceed = record.start
            halt(
                .needsNewStart(
                    "the disk was set back: the cluster knows start \(record.start), which has ended"
                ))
        }
    }

    private mutating func haltForNewerProcess(_ record: MemberRecord) {
        halt(
            .halted(
                "a newer process of \(identity.node) \(record.isDown ? "was" : "is") up (start "
                    + "\(record.start), this is start \(identity.start)), so this process stops"))
    }

    // MARK: Shutdown

    /// Ends the loop: at once if the node was not announced, otherwise after a final message.
    private mutating func stop(leave: Bool, reason: String) {
        switch phase {
        // Messages of the node's service still have to follow the announcement.
        case .announcing where !outbox.entries.allSatisfy(\.isPartOfAnnouncement): announceStop()
        case .awaitingFirstObservation, .announcing:
            phase = .ended
            effects.append(.ended)
        case .working where leave:
            phase = .leaving(since: now, until: now + settings.leaveLimit)
            outbox.add(.nodeLeaving(identity, reason: reason), .other)
            effects.log(
                .notice, "the agent has requested the removal of the node, and waits for it")
        case .working, .leaving: announceStop()
        case .stopping: restartReason = nil
        case .ended: break
        }
    }

    /// Announces the stop of this start before the next start begins. Otherwise the manager could
    /// take the two starts for concurrent processes.
    private mutating func restartGracefully(_ reason: String) {
        if isStopping { return }
        restartReason = reason
        announceStop()
    }

    private mutating func announceStop() {
        phase = .stopping(until: now + settings.stopLimit)
        outbox.add(.nodeStopping(identity), .other)
    }

    private mutating func advanceShutdown() {
        switch phase {
        case .leaving(let since, let until):
            // The members view may be older than the decision that made the node a member.
            let mayBeOutdated = now - since < settings.observationInterval * 2
            let isOutOfCluster =
                members[identity.node]?.isOutOfCluster(identity.store, mayBeOutdated: mayBeOutdated)
                ?? false
            let isWorking = commands.hasCommandInProgress
            if isOutOfCluster && !isWorking {
                effects.log(.notice, "the node was removed from the cluster")
                phase = .stopping(until: now + settings.stopLimit)
                advanceShutdown()
            } else if now >= until {
                effects.log(
                    .warning, "the node was not removed in time; the agent stops nevertheless")
                announceStop()
            } else if isNameTakenByDownStore {
                effects.log(
                    .warning,
                    "the cluster knows the node with another disk, so this agent cannot have it removed; it stops"
                )
                announceStop()
            }
        case .stopping(let until):
            let isAllWritten = outbox.entries.isEmpty && !commands.isWritingNotes
            let isIdle = !commands.hasCommandInProgress
            guard isAllWritten && isIdle || now >= until else { return }
            if let reason = restartReason { return halt(.needsNewStart(reason)) }
            phase = .ended
            effects.append(.ended)
        case .awaitingFirstObservation, .announcing, .working, .ended: break
        }
    }

    /// Whether the manager knows the node with another store, which is down. The manager ignores
    /// this process then.
    private var isNameTakenByDownStore: Bool {
        guard let record = members[identity.node], let announced = announcer.announcedAt else {
            return false
        }
        return record.store != identity.store && record.at >= announced && record.isDown
    }

    private mutating func halt(_ error: AgentError) {
        phase = .ended
        effects.append(.halt(error))
    }
}

extension MemberRecord {
    /// Whether the node was removed with that store or never became a member with it. A node that
    /// is "removing" still has to stop its servers, even if no group contains it.
    fileprivate func isOutOfCluster(_ store: StoreID, mayBeOutdated: Bool) -> Bool {
        guard self.store == store else { return false }
        return membership == .removed
            || !mayBeOutdated && membership == .known && groups.allSatisfy { $0.role == nil }
    }
}

extension Fact {
    /// The kind of fact, for log lines.
    fileprivate var kind: String {
        "\(self)".prefix { $0 != "(" }.description
    }
}

extension MemberRecord {
    /// A removal can wait for a long time, and its groups may need the node's vote for it.
    fileprivate var needsItsServer: Bool {
        switch membership {
        case .member: true
        case .removing, .leaving: groups.contains { $0.role == .voter }
        case .known, .joining, .removed: false
        }
    }
}
