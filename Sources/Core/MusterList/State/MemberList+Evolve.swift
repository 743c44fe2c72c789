package import MusterValues

extension MemberList {
    /// Applies a decision. The state changes in no other way.
    ///
    /// - Parameter hash: the hash of the record that contains the decision.
    package mutating func evolve(_ decision: ListDecision, hash: Hash) {
        head = Head(sequence: head.sequence.next, hash: hash)
        at = decision.at
        next.advance(past: decision.cause, considered: decision.considered)
        if case .manager(.restored) = decision.cause { distrustAfterRestore() }
        if let digest = decision.digest { recentEvents.note(digest) }
        let said = decision.placeOfInput
        if let statement = decision.statement, let said { remember(statement, at: said) }
        for (place, event) in decision.events.enumerated() {
            switch event {
            case .node(let name, let event):
                apply(event, to: name, id: CommandID(event: place, ofDecision: head), said: said)
            case .list(let event): apply(event)
            case .request(let id, let outcome): note(Answer(id, outcome))
            }
        }
    }

    /// Gives the decisions from `first` on the hash of their record. A manager applies them before it
    /// knows that hash, because the record is still open for further decisions.
    package mutating func seal(from first: SequenceNumber, hash: Hash) {
        head.hash = hash
        for target in index.copies.keys {
            nodes.update(target) { node in
                if let id = node.copy?.id, id.sequence >= first {
                    node.copy?.id.prefix = hash.words.0
                }
            }
        }
        for place in announcements.indices.reversed() {
            guard announcements[place].id.sequence >= first else { break }
            announcements[place].id.prefix = hash.words.0
        }
    }

    /// Lets the node that a decision is about share its memory with an equal one in another list.
    /// That does not pay during a copy.
    package mutating func shareMemory(changedBy decision: ListDecision, with other: MemberList) {
        guard case .node(let name, _)? = decision.events.last, let twin = other.nodes[name],
            twin.copy == nil
        else {
            return
        }
        nodes.update(name) { if $0 == twin { $0 = twin } }
    }

    // MARK: Nodes

    private mutating func apply(
        _ event: ListEvent.OfNode, to name: NodeID, id: CommandID, said: LogPlace?
    ) {
        let (now, policy, hadOutage) = (at, policy, hasOutage)
        var (old, new) = (NodeIndex.Entry(), NodeIndex.Entry())
        var isNew = false
        if case .cameUp = event, nodes[name] == nil {
            isNew = true
            insert(name)
        }
        applyToList(event, about: name, id: id)
        nodes.update(name) { node in
            if !isNew { old = NodeIndex.Entry(node, policy) }
            if case .cameUp = event { node.notePlaceOfStart(said) }
            node.apply(event, id: id, at: now)
            node.trail.append(id.sequence)
            new = NodeIndex.Entry(node, policy)
        }
        if case .forgotten = event {
            nodes.remove(name)
            new = NodeIndex.Entry()
        }
        index.replace(old, with: new, of: name)
        countUnreplaced(old, new)
        if hadOutage && !hasOutage { outageEnd = now }
        if founded == nil, origin != nil { founded = now }
    }

    private mutating func insert(_ name: NodeID) {
        var node = ListedNode(name, at: at)
        if let early = earlyStatements[name] {
            (node.statements, earlyStatements[name]) = (early, nil)
        }
        nodes.insert(node)
        forgotten.removeAll { $0 == name }
    }

    /// Rule 10.6. A member that is added or returns makes up for one that is missing, whichever that is.
    private mutating func countUnreplaced(_ old: NodeIndex.Entry, _ new: NodeIndex.Entry) {
        let counted = (old: old.isMember && !old.isMissing, new: new.isMember && !new.isMissing)
        if new.isMissing && !old.isMissing { unreplacedCount += 1 }
        if counted.new && !counted.old { unreplacedCount -= 1 }
        unreplacedCount = max(0, min(unreplacedCount, index.missingCount))
    }

    private mutating func remember(_ statement: Statement, at place: LogPlace) {
        let name = statement.node
        guard nodes[name] == nil else {
            return nodes.update(name) { $0.statements.note(statement, at: place) }
        }
        earlyStatements.update(name, default: Statements()) { $0.note(statement, at: place) }
        guard earlyStatements.count > 2 * Self.earlyStatementsMax else { return }
        // Dropping many at once keeps the cost for each statement small.
        let newestFirst = earlyStatements.map { ($0.value.all.last?.place.time ?? .zero, $0.key) }
            .sorted(by: >)
        for (_, old) in newestFirst.dropFirst(Self.earlyStatementsMax) {
            earlyStatements[old] = nil
        }
    }

    /// Applies the part of a node's event that concerns the whole list.
    private mutating func applyToList(_ event: ListEvent.OfNode, about name: NodeID, id: CommandID)
    {
        switch event {
        case .dataGained(.adopted): origin = .adopted
        case .dataGained(.founded):
            origin = nodes[name]?.profile.blank == false ? .adopted : .empty
        case .added(let change): announce(ListCommand(id, name, .addMember(change)), change)
        case .removed(let change, _): announce(ListCommand(id, name, .removeMember(change)), change)
        case .reportedGroups: groupReport = GroupReport(node: name, at: at)
        case .proposed(let automation, let withheld):
            proposals.add(
                .init(id: id.sequence, automation, of: name, since: at, withheld: withheld))
        case .proposalEnded(let automation, let why):
            proposals.end(automation, of: name, why ?? .approved(name))
        case .forgotten:
            proposals.end(nil, of: name, .unknownNode(name))
            forgotten.removeAll { $0 == name }
            if forgotten.count == Self.memoryMax { forgotten.removeFirst() }
            forgotten.append(name)
        case .cameUp, .standing, .wentDown, .askedToLeave, .ignored, .suspected, .fellSilent,
            .returned,
            .seenUp, .joinRequested, .joinAbandoned, .joinRefused, .leaveRefused, .excluded,
            .copyOrdered, .copyFailed, .copyCancelled, .dataGained(.copied), .dataLost,
            .removalScheduled, .removalRescheduled, .removalCancelled, .removalBlocked, .held,
            .holdEnded:
            break
        }
    }

    private mutating func announce(_ command: ListCommand, _ change: MemberChange) {
        version = change.version
        origin = origin ?? .empty
        announcements.append(command)
    }

    // MARK: The whole list

    private mutating func apply(_ event: ListEvent.OfList) {
        switch event {
        case .announced(let published):
            // This only keeps Muster's own books, and explains nothing.
            return announcements.removeAll { $0.version ?? published <= published }
        case .configured(let new):
            (policy, isConfigured) = (new, true)
            rebuildIndex()
            unreplacedCount = min(unreplacedCount, index.missingCount)
        case .confirmed: (awaitsConfirmation, groupReport) = (false, nil)
        case .paused(let pause): pauses[pause.id] = pause
        case .pauseEnded(let id, _): pauses[id] = nil
        case .heartbeatsMissed: break
        case .blinded(let why): blind = Blind(since: at, why: why)
        case .sighted: blind = nil
        case .ended: isConfigured = false
        }
        trail.append(head.sequence)
    }

    private mutating func note(_ answer: Answer) {
        trail.append(head.sequence)
        if let place = answers.lastIndex(where: { $0.request == answer.request }) {
            answers[place] = answer
        } else {
            if answers.count == Self.memoryMax { answers.removeFirst() }
            answers.append(answer)
        }
    }

    /// Rule 10.10. Services may know later versions than the backup. So the version becomes the log's time
    /// in microseconds, which no count of changes can have reached.
    private mutating func distrustAfterRestore() {
        let milliseconds = min(UInt64(clamping: at.milliseconds), .max / 2000)
        version = max(version.next, MembershipVersion(milliseconds * 1000))
        restoredAt = at
        (awaitsConfirmation, announcements) = (true, [])
        let (now, earliest) = (at, at + policy.removalDelay)
        for name in nodes.all.map(\.name) {
            nodes.update(name) { node in
                node.copy = nil
                node.removal = node.removal.map { .init(since: now, due: max($0.due, earliest)) }
            }
        }
        rebuildIndex()
    }
}
