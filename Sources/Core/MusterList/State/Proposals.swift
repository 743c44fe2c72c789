package import MusterValues

/// The changes that Muster would have made, if the policy had let it act.
package struct Proposals: Hashable, Sendable {
    /// One change of one node.
    package struct Proposal: Hashable, Sendable {
        /// The decision that contains it. An approval names this number.
        package var id: SequenceNumber
        package var automation: ListPolicy.Automation
        package var node: NodeID
        package var since: Timestamp
        /// Why it cannot be approved; nil if it can.
        package var withheld: ListRefusal?

        package init(
            id: SequenceNumber, _ automation: ListPolicy.Automation, of node: NodeID,
            since: Timestamp, withheld: ListRefusal?
        ) {
            self.id = id
            self.automation = automation
            self.node = node
            self.since = since
            self.withheld = withheld
        }
    }

    /// A proposal that has ended. An operator who approves it late is told why.
    package struct Ended: Hashable, Sendable {
        package var id: SequenceNumber
        package var why: ListRefusal

        package init(id: SequenceNumber, why: ListRefusal) {
            self.id = id
            self.why = why
        }
    }

    /// Oldest first, like `ended`. There is at most one for each node and kind of automation.
    package var open: [Proposal] = []
    package var ended: [Ended] = []

    static let openMax = 256
    private static let endedMax = 32

    package init() {}

    func proposal(_ automation: ListPolicy.Automation, of node: NodeID) -> Proposal? {
        open.first { $0.automation == automation && $0.node == node }
    }

    mutating func add(_ proposal: Proposal) {
        end(proposal.automation, of: proposal.node, .superseded(proposal.node))
        open.append(proposal)
    }

    /// - Parameter automation: nil ends all proposals about the node.
    mutating func end(_ automation: ListPolicy.Automation?, of node: NodeID, _ why: ListRefusal) {
        func isMeant(_ proposal: Proposal) -> Bool {
            proposal.node == node && proposal.automation == automation ?? proposal.automation
        }
        for proposal in open where isMeant(proposal) && proposal.withheld == nil {
            ended = ended.suffix(Self.endedMax - 1) + [Ended(id: proposal.id, why: why)]
        }
        open.removeAll(where: isMeant)
    }
}
