internal import MusterCore
internal import MusterLog
internal import MusterModel
internal import MusterWire

// Finds the reason why a change was begun.

extension RemovalReasons {
    /// Follows a change back to the decision that began it, and from there to its reason. A change
    /// that continues another one has the reason of the other one.
    func missingBeginning(_ change: Change, _ end: Int) -> String? {
        guard let place = journal.decisions[..<end].lastIndex(where: { $0.begun(change) != nil }),
            let begun = journal.decisions[place].begun(change)
        else { return "the \(change.kind) of \(change.node) was never begun" }
        if begun.kind != change.kind || begun.reason != change.reason || begun.store != change.store
        {
            return "the \(change.kind) of \(change.node) was begun as another change"
        }
        guard let text = missingReason(begun, place) else { return nil }
        guard let earlier = journal.states[place].changes[change.node],
            earlier.reason == begun.reason,
            earlier.kind == begun.kind
        else { return text }
        return missingBeginning(earlier, place)
    }

    private func missingReason(_ change: Change, _ place: Int) -> String? {
        let before = journal.states[place]
        switch change.reason {
        case .request:
            let asked = request(of: journal.decisions[place])
            let isAsked = asked.map { change.requests.contains($0.id) } ?? false
            return isAsked ? nil : "nobody asked for the \(change.kind) of \(change.node)"
        case .leave: return missingWish(change.node, place)
        case .silence: return missingSilence(change, place)
        case .policy, .replaced:
            if change.kind == .join {
                return isAnnounced(change.node, change.store, place)
                    ? nil : "it never announced itself"
            }
            // A removed store is told to stop. A node on another disk is another member.
            if before.tombstones[change.store] != nil { return nil }
            if change.rejoinsAfterClearingDisk { return missingLoss(change, place) }
            let other = change.newcomer?.store ?? before.nodes[change.node]?.identity.store
            guard let other, other != change.store,
                isAnnounced(change.joiningNode.node, other, place)
            else {
                return "nothing is known that is wrong with \(change.node)"
            }
            return nil
        }
    }

    /// The store had acknowledged more entries than a later process found on it.
    private func missingLoss(_ change: Change, _ place: Int) -> String? {
        var noted: [GroupID: LogIndex] = [:]
        for decision in journal.decisions[..<place] {
            for event in decision.events {
                switch event {
                case .node(.matchNoted(change.node, change.store, let matches)):
                    for match in matches {
                        noted[match.group] = max(match.index, noted[match.group] ?? match.index)
                    }
                case .node(.started(let up, _))
                where up.identity.node == change.node && up.identity.store == change.store:
                    let isShort = up.groups.contains { group in
                        group.last.map { $0 < noted[group.group] ?? $0 } ?? false
                    }
                    if isShort { return nil }
                default: continue
                }
            }
        }
        return "\(change.node) has all that it had acknowledged"
    }

    /// The node itself asked to leave.
    func missingWish(_ node: NodeID, _ end: Int) -> String? {
        for decision in journal.decisions[...min(end, journal.count - 1)] {
            guard case .input(let position, _, _) = decision.cause,
                case .fact(.nodeLeaving(let identity, _)) = journal.book[position]?.input?.content,
                identity.node == node
            else { continue }
            return nil
        }
        return "\(node) did not ask to leave"
    }

    /// The node became silent, its full deadline was set, and the deadline passed.
    private func missingSilence(_ change: Change, _ place: Int) -> String? {
        let node = change.node
        guard let removal = journal.states[place].nodes[node]?.removal else {
            return "no removal of \(node) was due"
        }
        if journal.decisions[place].at < removal.due { return "\(node) was not due yet" }
        var isDown = false
        var text: String? = "nobody set the deadline of \(node)"
        for index in (0..<place).reversed() {
            for event in journal.decisions[index].events {
                switch event {
                case .removal(.scheduled(node, _, let due)) where due == removal.due,
                    .removal(.rescheduled(node, let due, _)) where due == removal.due:
                    // A new policy may have set the deadline.
                    let delay = journal.states[index + 1].policy?.removalDelay ?? .zero
                    let isFull = due >= journal.decisions[index].at + delay
                    text = isFull || event.isPutOff ? nil : "the deadline of \(node) is not full"
                case .node(.down(node, _, _)): isDown = true
                default: continue
                }
            }
            if isDown { break }
        }
        return text ?? (isDown ? nil : "\(node) was never down") ?? haste(place)
    }

    /// Whether automation was allowed to remove nodes during the whole delay; nil if it was.
    private func haste(_ place: Int) -> String? {
        let delay = journal.states[place].policy?.removalDelay ?? .zero
        let moment = journal.decisions[place].at
        for index in (0..<place).reversed() where journal.decisions[index].at + delay > moment {
            let (before, after) = (journal.states[index], journal.states[index + 1])
            let wasOn = before.policy?.removal == .act || before.policy?.replacement == .act
            let isOn = after.policy?.removal == .act || after.policy?.replacement == .act
            if before.policy != nil && isOn && !wasOn { return "removals were only just allowed" }
            for case .cluster(.resumed(.request)) in journal.decisions[index].events {
                return "the pause has only just ended"
            }
        }
        return nil
    }

    private func isAnnounced(_ node: NodeID, _ store: StoreID, _ end: Int) -> Bool {
        journal.decisions[...min(end, journal.count - 1)].contains {
            $0.events.contains {
                guard case .node(.started(let up, _)) = $0 else { return false }
                return up.identity.node == node && up.identity.store == store
            }
        }
    }

    /// The request that a decision answers; nil if it answers none.
    func request(of decision: Decision) -> Request? {
        if case .timer(.request(let id)) = decision.cause {
            // The request has waited since the decision about its record.
            let first = journal.decisions.last { earlier in
                earlier.events.contains {
                    if case .request(.waits(let waiting)) = $0 {
                        waiting.request.id == id
                    } else {
                        false
                    }
                }
            }
            return first.flatMap(request(of:))
        }
        guard case .input(let position, _, _) = decision.cause,
            case .request(let request) = journal.book[position]?.input?.content
        else { return nil }
        return request
    }
}

extension Decision {
    /// The change of that node which the decision begins; nil if it begins none.
    fileprivate func begun(_ change: Change) -> Change? {
        events.lazy.compactMap { event -> Change? in
            guard case .change(.started(let begun, _)) = event, begun.node == change.node else {
                return nil
            }
            return begun
        }.first
    }
}

extension Event {
    /// Whether the deadline was extended by a request.
    fileprivate var isPutOff: Bool {
        if case .removal(.rescheduled(_, _, .extended)) = self { true } else { false }
    }
}
