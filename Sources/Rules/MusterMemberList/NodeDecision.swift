internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// The events of one decision about a node, and that node as they leave it.
///
/// So a fact and its consequence fit into one decision, without a copy of the cluster's state. All other
/// nodes and the index are as before the decision.
struct NodeDecision: ListComponent {
    let situation: Situation
    private(set) var node: NodeState
    private(set) var events: [Event] = []
    private var hasWithdrawnProposals = false

    init(_ node: NodeState, _ situation: Situation) {
        self.node = node
        self.situation = situation
    }

    var name: NodeID { node.identity.node }

    mutating func record(_ event: Event) {
        // The real id follows from the bytes of the finished decision.
        let id = CommandID(sequence: cluster.head.sequence.next, index: 0, prefix: 0)
        if event.subject.node == name { node.apply(event, id: id, at: now) }
        events.append(event)
    }

    // MARK: Members

    /// Makes the node a member with the data, and completes the requests for that.
    mutating func admit(_ how: ListEvent.Gain) {
        let listing = node.listing
        withdrawProposals()
        if hasData || listing.isMember { record(.list(.dataGained(name, how: how))) }
        if !listing.isMember {
            var command = announcement(.addMember(as: node.role == .voter ? .voter : .learner))
            command.address = node.address
            record(.list(.memberAdded(command)))
        }
        for request in listing.requests { record(.request(.completed(request, nil))) }
    }

    mutating func remove(because why: Tombstone.Reason) {
        endJoin(.targetGone, .notMember(name))
        cancelCopiesFromNode()
        record(.list(.memberRemoved(announcement(.removeMember), why: why)))
    }

    /// No agent has the identity of the executor, so none carries an announcement out.
    private func announcement(_ action: Command.Action) -> Command {
        var command = Command(
            action: action, group: MemberList.group, node: name, store: node.identity.store,
            executor: NodeIdentity(name), require: nil, notAfter: now + policy.changeLimit,
            attempt: 1)
        command.version = cluster.membershipVersion.next
        return command
    }

    // MARK: Work that ends

    mutating func loseData(_ how: ListEvent.Loss) {
        guard hasData, node.listing.isSynced else { return }
        record(.list(.dataLost(name, how: how)))
        cancelCopiesFromNode()
    }

    mutating func endWorkOfAbsentNode() {
        endJoin(.targetGone, .nodeDown(name))
        cancelCopiesFromNode()
    }

    /// Ends the node's copy and its proposals, and fails its requests.
    mutating func endJoin(_ why: ListEvent.CancelReason, _ refusal: Refusal) {
        cancelCopy(why)
        failRequests(refusal)
        withdrawProposals()
    }

    mutating func cancelCopy(_ why: ListEvent.CancelReason) {
        if node.listing.copy != nil { record(.list(.copyCancelled(name, why: why))) }
    }

    mutating func failRequests(_ refusal: Refusal) {
        let requests = node.listing.requests
        if !requests.isEmpty { record(.list(.joinAbandoned(name))) }
        for request in requests { record(.request(.completed(request, refusal))) }
    }

    private mutating func cancelCopiesFromNode() {
        for (target, source) in list.index.copies where source == name {
            record(.list(.copyCancelled(target, why: .sourceGone)))
        }
    }

    // MARK: Proposals

    /// Whether the mode lets automation take a step. If not, this proposes or reports the step.
    mutating func mayAct(_ rule: Rule, _ action: Request.Action) -> Bool {
        if automation.mode(rule, of: name) == .act { return true }
        if case .act(let events) = automation.verdictProposingOrReporting(
            rule, name, action, proofs: [])
        {
            for event in events.all { record(event) }
        }
        return false
    }

    /// Everything that changes the node ends its proposals, so an open proposal always applies.
    mutating func withdrawProposals(approving approved: SequenceNumber? = nil) {
        if hasWithdrawnProposals { return }
        hasWithdrawnProposals = true
        for proposal in cluster.proposals where proposal.node == name {
            record(
                .proposal(
                    .ended(proposal.rule, name, proposal.id == approved ? nil : .superseded(name))))
        }
    }
}
