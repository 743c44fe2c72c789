import MusterValues

/// Rules 7.7, 7.13 and 10.19: holds and drains of nodes, and pauses of the whole list. A node of nil stands for a pause.
///
/// `ClaimOrder` says which claim a request means. This type records the result.
enum Holds {
    static func begin(
        on node: NodeID?, lasting length: Duration, _ order: ClaimOrder, _ draft: inout Draft
    )
        throws(ListRefusal)
    {
        let claims = try claims(on: node, in: draft.list)
        do {
            let claim = try order.claim(for: length, at: draft.now, among: claims)
            draft.record(node.map { .node($0, .held(claim)) } ?? .list(.paused(claim)))
        } catch {
            throw ListRefusal(error, on: node)
        }
    }

    /// A drain is a claim without an end. Its owner's next one with the same name takes its place.
    static func drain(_ name: NodeID, _ order: ClaimOrder, _ draft: inout Draft) throws(ListRefusal)
    {
        guard let node = draft.list.nodes[name] else { throw .unknownNode(name) }
        do {
            var drain = try order.claim(
                for: Claim.lengthMax, at: draft.now, among: node.drains, beside: node.holds.all)
            (drain.id, drain.until) = (drain.id ?? order.id, Timestamp(milliseconds: .max))
            draft.record(.node(name, .standing(.drained(drain))))
        } catch {
            throw ListRefusal(error, on: name)
        }
    }

    /// Ends claims. The delays that holds and pauses have covered start again in full.
    static func end(on node: NodeID?, id: RequestID?, _ order: ClaimOrder, _ draft: inout Draft)
        throws(ListRefusal)
    {
        var ended = try meant(on: node, id: id, order, draft)
        if let node, let drains = draft.list.nodes[node]?.drains.all {
            for drain in ended where drains.contains(drain) {
                draft.record(.node(node, .standing(.drainEnded(drain.publicID))))
            }
            ended.removeAll(where: drains.contains)
        }
        if ended.isEmpty { return }
        for claim in ended { draft.record(event(ending: claim, on: node, .request)) }
        guard let node else { return draft.restartAllDelays(because: .released) }
        if let event = draft.list.nodes[node].flatMap({
            draft.restartOfDelay(of: $0, because: .released)
        }) {
            draft.record(.node(node, event))
        }
    }

    static func recordExpiries(_ draft: inout Draft) {
        for pause in draft.list.pauses.all where draft.hasReached(pause.until) {
            draft.record(event(ending: pause, on: nil, .expired))
        }
        for node in draft.list.nodes.sorted(where: { !$0.holds.all.isEmpty }) {
            for hold in node.holds.all where draft.hasReached(hold.until) {
                draft.record(event(ending: hold, on: node.name, .expired))
            }
        }
    }

    private static func claims(on node: NodeID?, in list: MemberList) throws(ListRefusal) -> Claims
    {
        guard let node else { return list.pauses }
        guard let holds = list.nodes[node]?.holds else { throw .unknownNode(node) }
        return holds
    }

    /// Empty if the claim with this id has already ended.
    private static func meant(on node: NodeID?, id: RequestID?, _ order: ClaimOrder, _ draft: Draft)
        throws(ListRefusal) -> [Claim]
    {
        let drains = node.flatMap { draft.list.nodes[$0]?.drains.all } ?? []
        let all = try claims(on: node, in: draft.list).all + drains
        let meant: [Claim]
        do {
            meant = try order.claimsToEnd(among: all, id: id, at: draft.now)
        } catch {
            throw ListRefusal(error, on: node)
        }
        if !meant.isEmpty { return meant }
        guard let id else { throw .notHeld(node) }
        if draft.list.answers.contains(where: { $0.request == id }) { return [] }
        throw node.map { .noClaim(id, on: $0) } ?? ListRefusal(.noClaim(withID: id), on: nil)
    }

    private static func event(ending claim: Claim, on node: NodeID?, _ why: ClaimEnd.Reason)
        -> ListEvent
    {
        node.map { .node($0, .holdEnded(claim.id, why: why)) }
            ?? .list(.pauseEnded(claim.id, why: why))
    }
}
