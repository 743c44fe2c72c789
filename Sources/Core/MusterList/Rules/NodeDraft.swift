import MusterValues

/// A `Draft` about one node, with that node as the recorded events leave it.
///
/// So an event and its consequence fit into one decision, without a copy of the list.
struct NodeDraft {
    private(set) var node: ListedNode
    var whole: Draft
    private var hasWithdrawnProposals = false

    init(_ node: ListedNode, _ whole: Draft) {
        self.node = node
        self.whole = whole
    }

    var name: NodeID { node.name }
    var now: Timestamp { whole.now }
    var list: MemberList { whole.list }
    var policy: ListPolicy { whole.policy }

    /// Whether another member is up and has the data.
    var hasOtherSource: Bool {
        list.index.sources.contains { $0 != name }
            || list.index.unconfirmedSources.contains { $0 != name }
    }

    mutating func record(_ event: ListEvent.OfNode) {
        // The real id follows from the finished record.
        node.apply(event, id: CommandID(event: 0, ofDecision: list.head), at: now)
        whole.record(.node(name, event))
    }

    mutating func record(_ change: StandingChange) { record(.standing(change)) }

    // MARK: Members

    /// Makes the node a member with the data, and completes the requests for that.
    mutating func admit(_ how: DataGain) {
        let before = node
        withdrawProposals()
        noteFounderWithoutData()
        if policy.hasData || before.isMember { record(.dataGained(how)) }
        if !before.isMember {
            let (store, address) = (node.profile.store, node.profile.address)
            record(.added(MemberChange(version: list.version.next, store: store, address: address)))
        }
        if how == .copied, let source = before.copy?.order.source,
            list.nodes[source]?.isDataUnconfirmed == true
        {
            record(.copyUnconfirmed)
        }
        for request in before.requests where !whole.isReplacement(request) {
            whole.record(.request(request, .completed))
        }
    }

    /// Rule 10.1: the very first member says whether the list has data, unless an operator has.
    private mutating func noteFounderWithoutData() {
        guard list.origin == nil, policy.sync == nil, !node.profile.keepsData else { return }
        var new = policy
        new.sync = .nothing
        whole.record(.list(.configured(new)))
    }

    mutating func remove(because why: RemovalReason) {
        endJoin(.targetGone, .notMember(name))
        cancelCopiesFromNode(.sourceGone)
        let replacement = node.replacement
        let change = MemberChange(version: list.version.next, store: node.profile.store)
        record(.removed(change, why: why))
        // A successor that still copies answers the request itself.
        if let replacement, list.nodes[replacement.successor]?.isSynced == true,
            list.isOpen(replacement.request)
        {
            whole.record(.request(replacement.request, .completed))
        }
    }

    // MARK: Work that ends

    mutating func loseData(_ how: DataLoss) {
        guard policy.hasData, node.isSynced else { return }
        record(.dataLost(how))
        cancelCopiesFromNode(.sourceGone)
    }

    mutating func endWorkOfAbsentNode() {
        endJoin(.targetGone, .nodeDown(name))
        cancelCopiesFromNode(.sourceGone)
    }

    /// Ends the node's copy and its proposals, and fails its requests.
    mutating func endJoin(_ why: CopyEnd, _ refusal: ListRefusal) {
        cancelCopy(why)
        failRequests(refusal)
        withdrawProposals()
    }

    mutating func cancelCopy(_ why: CopyEnd) {
        if node.copy != nil { record(.copyCancelled(why)) }
    }

    mutating func failRequests(_ refusal: ListRefusal) {
        let requests = node.requests
        if !requests.isEmpty { record(.joinAbandoned) }
        for request in requests { whole.record(.request(request, .failed(refusal))) }
    }

    mutating func cancelCopiesFromNode(_ why: CopyEnd) {
        for (target, source) in list.index.copies
        where source == name && !whole.endsCopy(to: target) {
            whole.record(.node(target, .copyCancelled(why)))
        }
    }

    // MARK: Proposals

    /// Rule 7.8: whether the mode lets Muster take a step. If not, this proposes or reports the step, once.
    mutating func mayAct(_ automation: ListPolicy.Automation) -> Bool {
        let mode = policy.mode(of: automation)
        if mode == .act { return true }
        let withheld = mode == .observe ? ListRefusal.observing(automation, of: name) : nil
        let isNew =
            list.proposals.proposal(automation, of: name).map { $0.withheld != withheld }
            ?? (list.proposals.open.count < Proposals.openMax)
        if isNew { record(.proposed(automation, withheld: withheld)) }
        return false
    }

    /// Everything that changes the node ends its proposals, so an open proposal always applies.
    mutating func withdrawProposals(approving approved: SequenceNumber? = nil) {
        if hasWithdrawnProposals { return }
        hasWithdrawnProposals = true
        for proposal in list.proposals.open where proposal.node == name {
            let why = proposal.id == approved ? nil : ListRefusal.superseded(name)
            record(.proposalEnded(proposal.automation, why: why))
        }
    }
}
