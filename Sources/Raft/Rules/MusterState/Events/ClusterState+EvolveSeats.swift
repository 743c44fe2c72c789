internal import MusterModel

extension ClusterState {
    /// Stores the seats, replacing any earlier seat of the same node and group. If the earlier seat
    /// has a command in progress, the new seat inherits that step.
    mutating func storeWantedSeats(_ wanted: [Seat]) {
        for var seat in wanted {
            if let step = seats[seat.node, seat.group]?.step, step.hasCommand {
                seat.step = step
            }
            seat.step.blockedSince = seat.step.blocked.map { _ in at }
            seats[seat.node, seat.group] = seat
        }
    }

    /// Removes the seats of a change or move that has ended. A seat with a command or a cleanup in
    /// progress stays, without an owner.
    mutating func releaseSeats(_ owner: Seat.Owner) {
        seats.update(of: owner) { seat in
            seat.owner = nil
            return seat.mustBeRetained
        }
    }

    mutating func apply(_ event: StepEvent) {
        let now = at
        switch event {
        case .started(let node, let group, let name):
            updateStep(node, group, default: Step(name: name, since: now)) { step in
                let isCopyRepeated = name == .seed && step.name == .start
                var new = Step(name: name, since: now)
                new.added = step.added
                new.misses = step.misses + (isCopyRepeated ? 1 : 0)
                new.removed = step.removed
                step = new
            }
        case .blocked(let node, let group, let refusal, _):
            let hasRemedyChanged = seats[node, group].map {
                $0.step.blocked?.code.remedy != refusal.code.remedy
            }
            updateStep(node, group) { step in
                if hasRemedyChanged == true { step.blockedSince = now }
                step.blocked = refusal
            }
        case .done(let node, let group, let name, let following):
            let hasRemoved = name == .remove && !isLegacyRollbackWithoutCommand(node, group)
            updateStep(node, group) { step in
                var new = Step(name: following ?? .done, since: now)
                new.added = step.added
                new.misses = step.misses
                new.removed = step.removed || hasRemoved
                if new.removed { new.voter = step.voter }
                step = new
            }
        case .failed(let node, let group, _, let refusal):
            updateStep(node, group) { $0.phase = .failed(refusal) }
        }
    }

    mutating func apply(_ event: CommandEvent, id: CommandID) {
        let now = at
        switch event {
        case .issued(let command, let proofs):
            if command.action == .promoteMember {
                dropProposals(Refusal.superseded(command.node)) {
                    $0.rule == .promotion && $0.node == command.node
                }
            }
            let voter = command.action == .removeMember && isVoter(command.node, in: command.group)
            updateStep(nodeUnderWhichStepIsStored(command), command.group) { step in
                step.phase = .issued(IssuedCommand(id: id, command: command, issued: now))
                (step.blocked, step.blockedSince) = (nil, nil)
                if case .addMember = command.action { step.added = true }
                // On some engines a server adds itself as a voter when it starts, so the start
                // counts as adding the member.
                if proofs.first?.change == .addVoter { step.added = true }
                if voter { step.voter = true }
            }
            // Forget that placement chose the group's leader. This command may cause an election,
            // and losing that election must not count as a failure of the leader.
            if let group = command.group, groups.look(group, { $0.givenLeadership != nil }) == true
            {
                groups.update(group) { $0.givenLeadership = nil }
            }
            if let group = command.group, command.action.changesMembers {
                groups.update(group) { $0.closedAt = command.require?.version }
            }
        case .reported(_, let node, let group):
            updateStep(node, group) { $0.outstanding?.succeeded = now }
        case .failed(_, let node, let group, _, let notBefore):
            scheduleRetry(node, group, notBefore: notBefore)
        case .inDoubt(_, let node, let group):
            updateStep(node, group) { step in
                if case .issued(let outstanding) = step.phase { step.phase = .inDoubt(outstanding) }
            }
        case .doubtResolved(_, let node, let group, let hadEffect):
            if !hadEffect { scheduleRetry(node, group, notBefore: now) }
        case .observationAsked(let command):
            updateStep(nodeUnderWhichStepIsStored(command), command.group) {
                $0.outstanding?.observeAsked = now
            }
        case .addressAsked(let command, let request):
            beginAddressCorrection(
                IssuedCommand(id: id, command: command, issued: now), for: request)
        case .addressSettled(let node, let refusal):
            endAddressCorrection(of: node, hasFailed: refusal != nil)
        }
    }

    private mutating func beginAddressCorrection(
        _ outstanding: IssuedCommand, for request: RequestID?
    ) {
        nodes.update(outstanding.command.node) { nodeState in
            var correction =
                nodeState.addressCorrection ?? AddressCorrection(since: outstanding.issued)
            (correction.outstanding, correction.since) = (outstanding, outstanding.issued)
            if let request { correction.requests.append(request) }
            nodeState.addressCorrection = correction
        }
    }

    private mutating func endAddressCorrection(of node: NodeID, hasFailed: Bool) {
        var ended = AddressCorrection(since: at)
        if hasFailed { ended.failures = (nodes[node]?.addressCorrection?.failures ?? 0) &+ 1 }
        nodes.update(node) { $0.addressCorrection = ended }
    }

    /// Prepares the next attempt after a command that had no effect. If the command was to change
    /// the members, this also reopens the group for membership changes.
    private mutating func scheduleRetry(
        _ node: NodeID, _ group: GroupID?, notBefore moment: Timestamp
    ) {
        if let group, step(node, group)?.outstanding?.command.action.changesMembers ?? false {
            groups.update(group) { $0.closedAt = nil }
        }
        updateStep(node, group) { step in
            step.phase = .ready
            step.attempt += 1
            step.notBefore = moment
            (step.blocked, step.blockedSince) = (nil, nil)
        }
    }

    private mutating func updateStep(
        _ node: NodeID, _ group: GroupID?, default initial: Step? = nil,
        _ body: (inout Step) -> Void
    ) {
        if var seat = seats[node, group] {
            body(&seat.step)
            seats[node, group] = seat.mustBeRetained ? seat : nil
            return
        }
        updateLegacyStep(node, group, default: initial, body)
    }
}

extension Seat {
    /// Whether the seat has to stay in the state: it has an owner, its command may still take
    /// effect, or its cleanup is unfinished.
    fileprivate var mustBeRetained: Bool {
        owner != nil || step.hasCommand && step.name != .transfer
            || isCleanup && !isDone && step.failure == nil
    }
}
