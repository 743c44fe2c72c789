/// A change that automation did not make, because it may only observe or propose, is paused, or the
/// node is held. At most one for each rule and node.
package struct Proposal: Hashable, Sendable {
    /// The decision that contains it. Approvals name this number.
    package var id: SequenceNumber
    package var rule: Rule
    package var node: NodeID
    /// The request that an approval carries out.
    package var action: Request.Action
    package var since: Timestamp
    /// Why it cannot be approved; nil: it waits for an approval.
    package var withheld: Refusal?

    package init(
        id: SequenceNumber, rule: Rule, node: NodeID, action: Request.Action, since: Timestamp,
        withheld: Refusal?
    ) {
        self.id = id
        self.rule = rule
        self.node = node
        self.action = action
        self.since = since
        self.withheld = withheld
    }

    /// A proposal that can no longer be approved, and why.
    package struct Past: Hashable, Sendable {
        package var id: SequenceNumber
        package var why: Refusal

        package init(id: SequenceNumber, why: Refusal) {
            self.id = id
            self.why = why
        }
    }

    /// The maximum number of proposals.
    package static let countMax = 256
    /// The number of ended proposals that are remembered.
    package static let pastMax = 32
}
