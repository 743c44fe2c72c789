package import MusterValues

/// What an operator or a program asks of a list.
package struct ListRequest: Hashable, Sendable {
    /// The kind of request.
    package enum Action: Hashable, Sendable {
        case configure(ListPolicy)
        case change(NodeID, Change)
        /// Make the change of a proposal.
        case approve(SequenceNumber)
        /// Confirm the members after a restore or a suspension.
        case confirm
        /// Keep automation away from a node for a while; without a node, from the whole list.
        case claim(NodeID?, lasting: Duration)
        /// Take a node out of traffic.
        case drain(NodeID)
        /// Remove a member as soon as the other node is a member with the data.
        case replace(NodeID, with: NodeID)
        /// End a hold, a drain or a pause; with an id, exactly that one.
        case release(NodeID?, id: RequestID?)
        /// Forget a list that has no members.
        case forgetList
        /// Forget all nodes, so that the cluster can become one of the other kind.
        case dissolve
        /// The request cannot be carried out in any list.
        case impossible(NodeID?, ListRefusal)
    }

    /// A request about one node.
    package enum Change: Hashable, Sendable {
        /// Let it join, with a copy over its own data. The role and the disk have to be its own, if given.
        case add(role: Role?, store: StoreID?)
        /// Give a member a new copy.
        case copyAgain
        /// Order its open or failed copy anew.
        case retry
        /// Let its data count as that of the list.
        case adopt
        case remove
        /// End its pending removal, or else its join.
        case cancel
        case extend(by: Duration)
        case forget
    }

    /// Its id, who asks, and why.
    package var order: ClaimOrder
    /// How long after its append it may be carried out.
    package var validFor: Duration
    /// The version that the list must have; nil for any.
    package var onlyAt: MembershipVersion?
    package var overridesHold = false
    /// Whether it may give up the last copy of the data.
    package var acceptsLoss = false
    package var action: Action

    package init(_ order: ClaimOrder, validFor: Duration, _ action: Action) {
        self.order = order
        self.validFor = validFor
        self.action = action
    }

    package var id: RequestID { order.id }
}
