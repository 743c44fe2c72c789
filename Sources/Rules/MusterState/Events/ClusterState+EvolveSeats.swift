internal import MusterModel

extension ClusterState {
    /// Each seat replaces the one at its place. A command in progress stays.
    mutating func want(_ wanted: [Seat]) {
        for var seat in wanted {
            if let step = seats[seat.node, seat.group]?.step, step.hasCommand {
                seat.step = step
            }
            seat.step.blockedSince = seat.step.blocked.map { _ in at }
            seats[seat.node, seat.group] = seat
        }
    }

    /// The seats of a change that has ended are not wanted any more.
    mutating func release(_ owner: Seat.Owner) {
        seats.update(of: owner) { seat in
            seat.owner = nil
            return seat.isNeeded
        }
    }

    mutating func apply(_ event: StepEvent) {
        let now = at
        switch event {
        case .started(let node, let group, let name):
            updateStep(node, group, default: Step(name: name, since: now)) { step in
                let again = name == .seed && step.name == .start
                var new = Step(name: name, since: now)
                new.added = step.added
                new.misses = step.misses + (again ? 1 : 0)
                new.removed = step.removed
                step = new
            }
        case .blocked(let node, let group, let refusal, _):
            let isNew = seats[node, group].map {
                $0.step.blocked?.code.remedy != refusal.code.remedy
            }
            updateStep(node, group) { step in
                if isNew == true { step.blockedSince = now }
                step.blocked = refusal
            }
        case .done(let node, let group, let name, let following):
            let hasRemoved = name == .remove && !isOldRollbackWithoutCommand(node, group)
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
                drop(Refusal.superseded(command.node)) {
                    $0.rule == .promotion && $0.node == command.node
                }
            }
            let voter = command.action == .removeMember && isVoter(command.node, in: command.group)
            updateStep(nodeNamedInEvents(command), command.group) { step in
                step.phase = .issued(Outstanding(id: id, command: command, issued: now))
                (step.blocked, step.blockedSince) = (nil, nil)
                if case .addMember = command.action { step.added = true }
                // The start of some servers adds them.
                if proofs.first?.change == .addVoter { step.added = true }
                if voter { step.voter = true }
            }
            // The next leader may be Muster's own doing.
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
            tryAgain(node, group, notBefore: notBefore)
        case .inDoubt(_, let node, let group):
            updateStep(node, group) { step in
                if case .issued(let outstanding) = step.phase { step.phase = .inDoubt(outstanding) }
            }
        case .doubtResolved(_, let node, let group, let hadEffect):
            if !hadEffect { tryAgain(node, group, notBefore: now) }
        case .observationAsked(let command):
            updateStep(nodeNamedInEvents(command), command.group) {
                $0.outstanding?.observeAsked = now
            }
        case .addressAsked(let command, let request):
            beginCorrection(Outstanding(id: id, command: command, issued: now), for: request)
        case .addressSettled(let node, let refusal):
            endCorrection(of: node, hasFailed: refusal != nil)
        }
    }

    private mutating func beginCorrection(_ outstanding: Outstanding, for request: RequestID?) {
        nodes.update(outstanding.command.node) { known in
            var correction = known.addressCorrection ?? AddressCorrection(since: outstanding.issued)
            (correction.outstanding, correction.since) = (outstanding, outstanding.issued)
            if let request { correction.requests.append(request) }
            known.addressCorrection = correction
        }
    }

    private mutating func endCorrection(of node: NodeID, hasFailed: Bool) {
        var ended = AddressCorrection(since: at)
        if hasFailed { ended.failures = (nodes[node]?.addressCorrection?.failures ?? 0) &+ 1 }
        nodes.update(node) { $0.addressCorrection = ended }
    }

    /// The command had no effect, so the group is open again.
    private mutating func tryAgain(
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
            seats[node, group] = seat.isNeeded ? seat : nil
            return
        }
        changeOldStep(node, group, default: initial, body)
    }
}

extension Seat {
    /// Whether there is a reason to keep it: a change, a command that may still change something,
    /// or something to clean up.
    fileprivate var isNeeded: Bool {
        owner != nil || step.hasCommand && step.name != .transfer
            || isCleanup && !isDone && step.failure == nil
    }
}
