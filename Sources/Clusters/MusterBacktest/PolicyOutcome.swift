package import MusterModel

/// An automatic decision that a back-test compares.
package struct AutomaticDecision: Hashable, Sendable {
    /// The kind of decision.
    package enum Kind: Hashable, Sendable {
        /// The removal of a silent node. It begins when the deadline has passed, and all proofs
        /// succeeded.
        case removal
        /// The promotion of a learner.
        case promotion
        /// A period in which the blindness guard held back every removal.
        case freeze
    }

    package var kind: Kind
    /// The node that is removed or promoted, or the silent ones.
    package var nodes: [NodeID]
    /// Nil for a freeze.
    package var store: StoreID?
    /// The group of a promotion.
    package var group: GroupID?
    package var began: Timestamp
    /// The end of a freeze; nil if it has not ended.
    package var ended: Timestamp?

    /// Whether both are the same decision under two policies.
    ///
    /// - Parameter end: the end of what is compared.
    func isLike(_ other: AutomaticDecision, until end: Timestamp) -> Bool {
        guard kind == other.kind else { return false }
        if kind == .freeze { return began <= other.ended ?? end && other.began <= ended ?? end }
        return store == other.store && group == other.group
            && (store != nil || nodes == other.nodes)
    }

    /// The node with its disk. In a list of members, the name alone identifies a node.
    var subject: NodeIdentity? { nodes.first.map { NodeIdentity($0, store: store) } }
}

/// The automatic decisions under one policy, as far as a back-test compares them.
package struct PolicyOutcome: Hashable, Sendable {
    /// How close a group came to losing its majority, according to the proofs.
    package struct Spare: Hashable, Sendable {
        /// How many more healthy voters could have failed; negative if the majority was lost.
        package var spare: Int
        package var at: Timestamp
    }

    package var decisions: [AutomaticDecision] = []
    /// The lowest value of each group, at its first time.
    package var spares = SortedMap<GroupID, Spare>()

    var removals: [AutomaticDecision] { decisions.filter { $0.kind == .removal } }
    private var lastFreeze: Int? { decisions.lastIndex { $0.kind == .freeze } }

    /// Adds a decision.
    mutating func note(_ decision: Decision) {
        let at = decision.at
        for event in decision.events {
            switch event {
            case .change(.started(let change, _)) where Self.isAutomatic(change):
                decisions.append(
                    .init(kind: .removal, nodes: [change.node], store: change.store, began: at))
            case .command(.issued(let command, _)) where command.action == .promoteMember:
                guard let group = command.group else { continue }
                let promotion = AutomaticDecision(
                    kind: .promotion, nodes: [command.node], store: command.store, group: group,
                    began: at)
                let isKnown = decisions.contains {
                    $0.isLike(promotion, until: at) && $0.nodes == promotion.nodes
                }
                if !isKnown { decisions.append(promotion) }
            case .list(.memberRemoved(let command, .silence)) where decision.principal == nil:
                decisions.append(
                    .init(kind: .removal, nodes: [command.node], store: nil, began: at))
            case .cluster(.frozen(let silent)):
                if let freeze = lastFreeze, decisions[freeze].ended == nil {
                    decisions[freeze].nodes = Set(decisions[freeze].nodes + silent).sorted()
                } else {
                    decisions.append(.init(kind: .freeze, nodes: silent, began: at))
                }
            case .cluster(.thawed): if let freeze = lastFreeze { decisions[freeze].ended = at }
            default: break
            }
        }
    }

    /// Whether automation began it and nobody has cancelled it.
    private static func isAutomatic(_ change: Change) -> Bool {
        change.reason == .silence && (change.removesNode || change.kind == .replace)
    }

    mutating func note(_ spare: Int, of group: GroupID, at moment: Timestamp) {
        if let known = spares[group], known.spare <= spare { return }
        spares[group] = Spare(spare: spare, at: moment)
    }
}
