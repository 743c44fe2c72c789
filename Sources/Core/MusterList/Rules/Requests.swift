import MusterValues

/// Section 7 of the rules: is this request still valid, and what does it mean for the list?
///
/// A request for a copy is answered when the node has the data. All others are answered at once. A request
/// whose id is known has no effect, so a sender may repeat it.
enum Requests {
    static func answer(_ request: ListRequest, _ appended: Timestamp?, _ draft: inout Draft) {
        if draft.list.answers.contains(where: { $0.request == request.id }) { return }
        var attempt = draft
        do {
            try checkValidity(request, appended, draft)
            try carryOut(request, &attempt)
        } catch {
            return draft.record(.request(request.id, .rejected(error)))
        }
        draft = attempt
        if draft.outcome.events.contains(.request(request.id, .accepted)) { return }
        draft.record(.request(request.id, .completed))
    }

    private static func checkValidity(
        _ request: ListRequest, _ appended: Timestamp?, _ draft: Draft
    )
        throws(ListRefusal)
    {
        if let appended, case let age = (draft.evidence.clock ?? draft.now) - appended,
            age > request.validFor
        {
            throw .expired(age: age, validFor: request.validFor)
        }
        if let wanted = request.onlyAt, wanted != draft.list.version {
            throw .changed(to: draft.list.version, wanted: wanted)
        }
    }

    private static func carryOut(_ request: ListRequest, _ draft: inout Draft) throws(ListRefusal) {
        switch request.action {
        case .configure(let policy): try configure(policy, &draft)
        case .change(let node, let change):
            try NodeRequest(request).carryOut(change, of: node, &draft)
        case .approve(let id): try approve(id, request, &draft)
        case .confirm:
            let isInDoubt = draft.list.awaitsConfirmation || draft.list.groupReport != nil
            if isInDoubt { draft.record(.list(.confirmed)) }
        case .claim(let node, let length):
            try Holds.begin(on: node, lasting: length, request.order, &draft)
        case .drain(let node): try Holds.drain(node, request.order, &draft)
        case .replace(let old, let new): try Replacements.request(request, of: old, by: new, &draft)
        case .release(let node, let id): try Holds.end(on: node, id: id, request.order, &draft)
        case .forgetList: try forgetList(&draft)
        case .dissolve: try dissolve(by: request.id, &draft)
        case .impossible(let node, let refusal):
            let held = node.flatMap { draft.list.nodes[$0] }.flatMap(draft.refusalIfHeld)
            throw (request.overridesHold ? nil : held) ?? refusal
        }
    }

    private static func approve(_ id: SequenceNumber, _ request: ListRequest, _ draft: inout Draft)
        throws(ListRefusal)
    {
        let proposals = draft.list.proposals
        guard let proposal = proposals.open.first(where: { $0.id == id && $0.withheld == nil })
        else {
            throw .noProposal(id, ended: proposals.ended.last { $0.id == id }?.why)
        }
        let change: ListRequest.Change =
            switch proposal.automation {
            case .join: .add(role: nil, store: nil)
            case .replacement: .copyAgain
            case .removal: .remove
            }
        try NodeRequest(request, approving: id).carryOut(change, of: proposal.node, &draft)
    }

    // MARK: The policy

    private static func configure(_ new: ListPolicy, _ draft: inout Draft) throws(ListRefusal) {
        let (old, list) = (draft.policy, draft.list)
        if new == old && list.isConfigured { return }
        if new.hasData, !old.hasData, list.index.memberCount > 1 {
            throw .invalidPolicy(
                "the members have joined without a copy, so nothing shows that they have the same data; adopt them in a new cluster instead"
            )
        }
        draft.record(.list(.configured(new)))
        restartDelays(after: old, &draft)
    }

    /// Rule 7.10: a new policy removes no member at once.
    private static func restartDelays(after old: ListPolicy, _ draft: inout Draft) {
        let new = draft.policy
        let switchedOn = [ListPolicy.Automation.removal, .replacement].filter {
            old.mode(of: $0) != .act && new.mode(of: $0) == .act
        }
        if switchedOn.isEmpty && old.removalDelay == new.removalDelay { return }
        for proposal in draft.list.proposals.open
        where switchedOn.contains(proposal.automation)
            && draft.list.nodes[proposal.node]?.removal != nil
        {
            let why = ListRefusal.ended(proposal.node, .automationActs)
            draft.record(.node(proposal.node, .proposalEnded(proposal.automation, why: why)))
        }
        for node in draft.list.nodes.sorted(where: { $0.removal != nil }) {
            guard let removal = node.removal else { continue }
            let isExtended = removal.due > removal.since + old.removalDelay
            let due = max(isExtended ? removal.due : .zero, draft.now + new.removalDelay)
            draft.record(.node(node.name, .removalRescheduled(due: due, why: .released)))
        }
    }

    // MARK: The end of a list

    private static func forgetList(_ draft: inout Draft) throws(ListRefusal) {
        let nodes = draft.list.nodes.sorted()
        if let node = nodes.first(where: { $0.liveness == .up }) { throw .stillUp(node.name) }
        if let node = nodes.first(where: \.isMember) { throw .stillMember(node.name) }
        for node in nodes { draft.record(.node(node.name, .forgotten)) }
        draft.record(.list(.ended))
    }

    /// Rule 10.11. The nodes have to announce themselves again, as what they are.
    private static func dissolve(by request: RequestID, _ draft: inout Draft) throws(ListRefusal) {
        let isInDoubt =
            draft.list.groupReport != nil
            || draft.list.nodes.all.contains { $0.refusal?.code == .otherKind }
        guard draft.list.index.memberCount == 0 || isInDoubt else {
            throw .invalidPolicy(
                "the cluster has members from lifecycle events, and no node reports a Raft group")
        }
        for node in draft.list.nodes.sorted() {
            draft.decide(about: node) { draft in
                draft.failRequests(.superseded(node.name, by: request))
                draft.record(.forgotten)
            }
        }
        draft.record(.list(.ended))
    }
}
