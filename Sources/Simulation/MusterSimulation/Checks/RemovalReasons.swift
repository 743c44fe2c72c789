internal import MusterAllocator
internal import MusterCore
internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterTesting
internal import MusterWire

// Checks that each removal has a complete chain of reasons in the log: the command, its proof, the
// leader's view for the proof, the policy, the change, and the reason of the change, which is a
// request, the node's own announcement, a deadline that passed in silence, or a lost disk. The
// chain is searched in the log, not in the state.

/// The chains of reasons for the removals of a decision.
struct RemovalReasons {
    /// The journal before this decision.
    let journal: JournalReference
    let log: SimulatedLog
    let decision: Decision

    private var before: ClusterState { journal.state }

    /// The missing parts of the chains.
    var broken: [Breach] {
        decision.events.compactMap { event in
            switch event {
            case .command(.issued(let command, let proofs)) where command.action == .removeMember:
                return missing(command, proofs).map {
                    Breach(.removalsHaveReasons, "removeMember \(command.node): \($0)")
                }
            case .node(.removed(let node, let store, let reason)):
                return missing(node, store, reason).map {
                    Breach(.removalsHaveReasons, "nodeRemoved \(node): \($0)")
                }
            default: return nil
            }
        }
    }

    /// Removals by a manager that may have been blind.
    var blind: [Breach] {
        guard before.freeze != nil || before.blind != nil else { return [] }
        return decision.events.compactMap { event in
            guard case .command(.issued(let command, let proofs)) = event,
                command.action == .removeMember,
                let seat = before.seats[command.node, command.group]
            else { return nil }
            let change = before.owningChange(of: seat)
            // A change may remove a member that it added itself, and a person may request this.
            if seat.want == .givenUp || change.overrides.contains(.frozen) { return nil }
            // A person may always remove a member that does not vote. So may the node itself, by
            // leaving or by announcing another disk.
            let isVoter = proofs.contains { $0.change != .removeLearner }
            if !isVoter, change.reason != .silence { return nil }
            return Breach(
                .silenceIsProved, "\(command.node) is removed while the manager may be blind")
        }
    }

    // MARK: A member leaves a group

    private func missing(_ command: Command, _ proofs: [Proof]) -> String? {
        guard let group = command.group, let seat = before.seats[command.node, group] else {
            return "it is no step of a seat"
        }
        let change = before.owningChange(of: seat)
        if let text = missingPolicy ?? missingProof(command, proofs, change) { return text }
        if let text = missingView(group, command) { return text }
        if seat.want == .givenUp { return missingReturn(seat, proofs) }
        switch seat.owner {
        case .move: return missingMove(group)
        case .change: return missingBeginning(change, journal.count)
        case nil: return "no change wants it"
        }
    }

    /// The policy was requested by somebody.
    private var missingPolicy: String? {
        for place in journal.decisions.indices.reversed() {
            for case .cluster(.policyConfigured(let policy)) in journal.decisions[place].events {
                if policy != before.policy { return "the policy is not as it was configured" }
                return request(of: journal.decisions[place]) == nil
                    ? "nobody asked for the policy" : nil
            }
        }
        return "nobody configured a policy"
    }

    private func missingProof(_ command: Command, _ proofs: [Proof], _ change: Change) -> String? {
        guard let proof = proofs.first(where: { $0.group == command.group }) else {
            return "it has no proof"
        }
        if proof.refusal != nil || proof.node != command.node { return "its proof is another's" }
        if proof.version != command.require?.version || proof.term != command.require?.term {
            return "it requires another configuration than was proved"
        }
        let unasked = proof.overridden.filter { !change.overrides.contains($0) }
        return unasked.isEmpty ? nil : "nobody asked to set \(unasked) aside"
    }

    /// The observation of the leader is in the log at the position that the decision names.
    private func missingView(_ group: GroupID, _ command: Command) -> String? {
        guard let seen = decision.evidence?.groups[group]?.view else { return "nothing was seen" }
        // A time that is far ahead of the log's counts as the log's.
        guard let record = log.record(at: seen.heard.position),
            record.appended >= seen.heard.appended
        else { return "what was seen is not in the log" }
        let report: GroupsReport
        switch journal.book.content(of: record) {
        case .report(let soft): report = soft
        case .fact(.groupObserved(let hard)): report = hard
        case .fact, .request, .heartbeat, nil: return "what was seen is no report"
        }
        // The manager derives what the leader cannot tell.
        var stated = seen.view
        for place in stated.members.indices {
            if stated.missing[.contactAge] { stated.members[place].contactAge = nil }
            if stated.missing[.progress] { stated.members[place].isCurrent = nil }
        }
        guard report.observer == seen.leader,
            report.groups.contains(where: {
                $0.group == group && $0.term == seen.term && $0.view == stated
            })
        else { return "the leader reported something else than was seen" }
        return seen.leader.node == command.executor.node ? nil : "another leader was seen"
    }

    /// Why the member of a seat that was given up must stay; nil if it may leave. It is a learner that
    /// Muster has added, one on a lost disk, or an unhealthy successor whose predecessor votes.
    private func missingReturn(_ seat: Seat, _ proofs: [Proof]) -> String? {
        for proof in proofs where proof.change != .removeLearner {
            let isBeside = proof.voters.contains { $0 == seat.instead && $0 != seat.node }
            if !isBeside || proof.healthy.contains(seat.node) { return "it takes back a voter" }
        }
        let startAdds = seat.group.flatMap { before.nodes[seat.node]?.listed($0) }?.capabilities
            .votesOnStart
        let isAdded = journal.commands.values.contains {
            guard $0.node == seat.node, $0.group == seat.group else { return false }
            switch $0.action {
            case .addMember: return true
            case .startMember: return startAdds == true
            default: return false
            }
        }
        let isLost = before.nodes[seat.node].map { $0.identity.store != seat.store }
        return isAdded && seat.step.added || isLost ?? false
            ? nil : "it did not add what it takes back"
    }

    /// Why the group's move was not to begin; nil if it was.
    private func missingMove(_ group: GroupID) -> String? {
        for place in journal.decisions.indices.reversed() {
            for case .move(.started(group, let move, _)) in journal.decisions[place].events {
                let before = journal.states[place]
                if move.why == .request {
                    let asked = request(of: journal.decisions[place])?.id
                    return asked.map(move.change.requests.contains) ?? false
                        ? nil : "nobody asked for the move"
                }
                if !before.isPlaced { return "no replicas are placed" }
                guard move.why == .lost, let old = move.oldNode, old != move.newNode else {
                    return nil
                }
                // Another node may get the replica of a lost disk.
                if before.nodes[old]?.identity.store != move.change.store { return nil }
                let isKept = before.placement(at: journal.decisions[place].at).mayKeepReplicas(old)
                return isKept ? "\(old) keeps its replicas" : nil
            }
        }
        return "its move was never begun"
    }

    // MARK: A node is gone

    private func missing(_ node: NodeID, _ store: StoreID, _ reason: Tombstone.Reason) -> String? {
        // A node that clears its present disk has also left its groups on other disks.
        let hasLeft = before.seats.of(.change(node)).contains {
            $0.store == store && $0.want == .out
        }
        guard let progress = before.progress(of: .change(node)),
            progress.store == store || progress.record.rejoinsAfterClearingDisk && hasLeft
        else {
            return "no change of it was under way"
        }
        let change = progress.record
        let rest = before.groups.first { $0.value.member(node)?.store == store }
        if let rest { return "it is a member of \(rest.key)" }
        for group in progress.steps.keys {
            if let text = missingDeparture(node, store, group) { return text }
        }
        if reason == .leave, change.reason != .leave {
            return missingWish(node, journal.count)
        }
        if before.tombstones[store] == nil, let text = missingWord(reason, change) { return text }
        return missingBeginning(change, journal.count)
    }

    /// The store of the node was a member of the group before. It was removed by a command of
    /// Muster, or somebody else's removal was observed.
    private func missingDeparture(_ node: NodeID, _ store: StoreID, _ group: GroupID) -> String? {
        let wasMember = journal.states.contains { $0.groups[group]?.member(node)?.store == store }
        if !wasMember { return nil }
        let isCommanded = journal.commands.values.contains {
            $0.action == .removeMember && $0.node == node && $0.store == store && $0.group == group
        }
        // Nobody is told when the member of a removed store leaves.
        if isCommanded || before.tombstones[store] != nil { return nil }
        let isDrift = journal.decisions.contains {
            $0.events.contains {
                switch $0 {
                case .group(.driftDetected(group, _, let vanished, let changed)):
                    vanished.contains(node) || changed.contains(node)
                case .group(.deleted(group)), .group(.recreated(group)): true
                default: false
                }
            }
        }
        return isDrift ? nil : "nobody took it out of \(group)"
    }

    private func missingWord(_ reason: Tombstone.Reason, _ change: Change) -> String? {
        let said: Tombstone.Reason
        switch change.reason {
        case .request, .policy: said = change.kind == .replace ? .replaced : .request
        case .silence: said = .silence
        case .leave: said = .leave
        case .replaced: said = .replaced
        }
        let isReplaced = change.kind == .replace && reason == .replaced
        return reason == said || isReplaced ? nil : "it is gone by \(reason), not \(said)"
    }
}
