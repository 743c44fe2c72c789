internal import MusterModel
internal import MusterRuntime
internal import MusterWire

// Rules 5.2 and 5.3: an agent takes commands for its current start, begins them before their
// deadline, and repeats their outcome until the log has it. It handles each id once.

extension AgentLoop {
    /// Restores the commands of earlier processes. Results that were not acknowledged are reported
    /// again. Commands without a result have an unknown one.
    mutating func recall(_ memory: AgentMemory) {
        for (id, entry) in memory.commands where !DeliberateBug.begunCommandsForgotten.isOn {
            var stage = Order.Stage.reported
            if !entry.isReported {
                let lost = "the agent was restarted while it carried out \(entry.action)"
                stage = .ended(entry.outcome ?? .unknown(detail: lost))
            }
            commands[id] = Order(
                executor: entry.executor, command: nil, notAfter: entry.notAfter, stage: stage)
            if case .ended(let outcome) = stage { report(id, outcome) }
        }
    }

    mutating func receive(_ record: CommandRecord) {
        let command = record.command
        guard record.cluster == settings.cluster, command.executor == identity,
            commands[record.id] == nil
        else { return }
        if case .observeGroup = command.action {
            observationDue = now
            return
        }
        commands[record.id] = Order(
            executor: identity, command: command, notAfter: command.notAfter, stage: .waiting)
    }

    /// Begins the waiting commands, if the broker's time is known.
    mutating func beginWaiting() {
        guard let latest = clock.latest(now) else { return }
        var places = placesInUse
        for (id, order) in commands {
            guard case .waiting = order.stage, let command = order.command else { continue }
            if case .stopping = phase {
                refuse(id, .failed, "the agent is stopping")
            } else if command.isOnPlace(in: places) {
                // The manager counts the other one as lost, for example because the log was away. If this
                // one gets too late, the manager sends another.
                continue
            } else if !DeliberateBug.lateCommandBegun.isOn, latest > order.notAfter {
                refuse(id, .expired, expiry(order, latest))
            } else {
                set(id, .beginning)
                if command.action.isOnOwnNode { places.insert(command.group) }
                note(
                    .began(
                        id, executor: order.executor, action: command.action.name,
                        notAfter: order.notAfter))
            }
        }
    }

    /// The groups whose data or server on this node a command is changing. Nil stands for all of them.
    private var placesInUse: Set<GroupID?> {
        var places: Set<GroupID?> = []
        for (_, order) in commands {
            guard let command = order.command, command.action.isOnOwnNode else { continue }
            switch order.stage {
            case .beginning, .running: places.insert(command.group)
            case .waiting, .ended, .reported: break
            }
        }
        return places
    }

    private func expiry(_ order: Order, _ latest: Timestamp) -> String {
        "read \((latest - order.notAfter).milliseconds) ms after its last moment"
    }

    /// Ends a command that was not begun. This needs no note.
    private mutating func refuse(_ id: CommandID, _ code: CommandFailure.Code, _ detail: String) {
        let outcome = CommandOutcome.failed(code, detail)
        set(id, .ended(outcome))
        report(id, outcome)
    }

    private mutating func set(_ id: CommandID, _ stage: Order.Stage) {
        commands.update(id) { $0.stage = stage }
    }

    private mutating func note(_ note: AgentNote) {
        let token = token()
        notes[token] = note
        effects.append(.note(token: token, note))
    }

    // MARK: Notes

    /// A note is durable, or could not be written. Then its command is not begun. A result is
    /// reported nevertheless, but a later process will not know it.
    mutating func noted(_ token: UInt64, failure reason: String?) {
        guard let note = notes[token] else { return }
        notes[token] = nil
        let trouble = reason.map { "the agent's local journal cannot be written: \($0)" }
        sayOnce("journal", .error, trouble ?? "")
        switch note {
        case .began(let id, _, _, _):
            guard let trouble else { return begin(id) }
            refuse(id, .failed, "not begun: \(trouble)")
        case .ended(let id, let outcome): report(id, outcome)
        case .reported: break
        }
    }

    private mutating func begin(_ id: CommandID) {
        guard let order = commands[id], let command = order.command else { return }
        if !DeliberateBug.lateCommandBegun.isOn, let latest = clock.latest(now),
            latest > order.notAfter
        {
            return end(id, .failed(.expired, expiry(order, latest)))
        }
        guard order.executor == identity else {
            return end(id, .failed(.rejected, "the disk of the node has changed"))
        }
        if command.action.isOnOwnNode,
            command.node != identity.node || command.store != identity.store
        {
            let own = "this node is \(identity.node) on the disk \(identity.store)"
            return end(id, .failed(.rejected, retryable: false, own))
        }
        if let other = otherIncarnation(command) {
            return end(id, .failed(.preconditionFailed, other))
        }
        set(id, .running)
        if case .syncGroup(let source, _) = command.action, let group = command.group {
            post(.syncStarted(identity, group: group, source: source), .other)
        }
        let known = roster[command.node]
        let address = known.flatMap {
            $0.store == command.store && !$0.address.isEmpty ? $0.address : nil
        }
        var work = Work(cluster: settings.cluster, id: id, command: command, address: address)
        work.members = addresses(of: command.group)
        work.memberID = known?.inventory?.ids.first { $0.store == command.store }?.id
        if let group = command.group, let version = command.require?.version {
            work.requiredMembers = numbers.members(of: group, since: version)
        }
        if case .startMember = command.action { expectsNoData = false }
        effects.append(.carryOut(work))
    }

    /// The addresses of the members of a group, or of all groups.
    func addresses(of group: GroupID?) -> SortedMap<NodeID, String> {
        var addresses = SortedMap<NodeID, String>()
        for (name, record) in roster where !record.address.isEmpty {
            let isMember = record.groups.contains {
                $0.role != nil && (group == nil || $0.group == group)
            }
            if isMember { addresses[name] = record.address }
        }
        return addresses
    }

    // MARK: How it ended

    mutating func progress(_ id: CommandID, _ progress: CopyProgress) {
        guard case .running? = commands[id]?.stage else { return }
        copies[id] = progress
    }

    mutating func finished(_ id: CommandID, _ outcome: CommandOutcome) {
        guard let order = commands[id], case .running = order.stage, let command = order.command
        else { return }
        copies[id] = nil
        observationDue = now
        if case .prepareNode = command.action, case .succeeded = outcome {
            effects.append(.renewStore(id))
            return
        }
        if case .syncGroup = command.action, let group = command.group {
            sayOfCopy(of: group, outcome)
        }
        end(id, outcome)
    }

    private mutating func sayOfCopy(of group: GroupID, _ outcome: CommandOutcome) {
        if case .succeeded(_, let index) = outcome {
            return post(.synced(identity, group: group, index: index ?? LogIndex(0)), .other)
        }
        var isRetryable = true
        if case .failed(let failure, _) = outcome { isRetryable = failure.retryable }
        let reason = Self.cut(outcome.detail)
        post(.syncFailed(identity, group: group, reason: reason, retryable: isRetryable), .other)
    }

    /// The node continues with an empty store. The result of the command belongs to the old one.
    mutating func renewed(_ id: CommandID, _ new: NodeIdentity) {
        identity = new
        announced = nil
        seen = nil
        told = SortedMap()
        groupsVersion = 1
        if phase == .working { phase = .looking }
        end(id, .succeeded(detail: "the node has a blank disk, \(new.store)"))
        observationDue = now
    }

    /// The disk was reported as cleared but still contains data.
    mutating func notRenewed(_ id: CommandID, _ reason: String) {
        guard case .running? = commands[id]?.stage else { return }
        end(id, .failed(.failed, retryable: false, reason))
    }

    private mutating func end(_ id: CommandID, _ outcome: CommandOutcome) {
        set(id, .ended(outcome))
        note(.ended(id, outcome))
    }

    /// Reports the result until the log acknowledges it.
    private mutating func report(_ id: CommandID, _ outcome: CommandOutcome) {
        guard let order = commands[id] else { return }
        let report = CommandReport(
            command: id, executor: order.executor, detail: Self.cut(outcome.detail))
        post(outcome.fact(report), .report(id), causation: "\(settings.cluster)/\(id)")
    }

    /// The log has acknowledged the result.
    mutating func reported(_ id: CommandID) {
        set(id, .reported)
        note(.reported(id))
        forget()
    }

    /// Forgets commands that cannot arrive again.
    private mutating func forget() {
        guard commands.count > 1024, let latest = clock.latest(now) else { return }
        for (id, order) in commands {
            if case .reported = order.stage, order.notAfter + .seconds(3600) < latest {
                commands[id] = nil
            }
        }
    }

    /// Shortens a text for a report, which has at most 64 KiB and is read by people.
    private static func cut(_ text: String) -> String { text.cut(toBytes: 1000) }
}

extension Command {
    /// Whether it changes data or a server of this node that another command is changing.
    fileprivate func isOnPlace(in places: Set<GroupID?>) -> Bool {
        guard action.isOnOwnNode, !places.isEmpty else { return false }
        return group == nil || places.contains(nil) || places.contains(group)
    }
}
