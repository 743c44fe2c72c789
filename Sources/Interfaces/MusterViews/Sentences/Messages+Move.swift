internal import MusterCommandLine
internal import MusterCore
package import MusterModel

extension Messages {
    /// What changes, for example "a replica moves from n1 to n4".
    package static func words(_ move: Move) -> String {
        switch (move.oldNode, move.newNode) {
        case (let old?, let new?) where old == new: "\(new.text) gets its replica again"
        case (let old?, let new?): "a replica moves from \(old.text) to \(new.text)"
        case (nil, let new?): "\(new.text) gets a replica"
        case (let old?, nil): "\(old.text) gives its replica up"
        case (nil, nil): "\(move.change.node.text) takes over the leadership"
        }
    }

    /// How to see the moves of a proposal, as the end of a sentence; empty for other proposals.
    package static func preview(_ proposal: Proposal, in cluster: ClusterID?) -> String {
        guard proposal.rule == .placement else { return "" }
        return "; `\(CommandText("place", options: ["--dry-run"], of: cluster))` shows the moves"
    }

    /// Why a group is changed, after "because".
    package static func reason(_ move: Move) -> String {
        switch move.why {
        case .missing: "the group has too few replicas"
        case .lost where move.oldNode == move.newNode: "its disk was lost"
        case .lost: "\(move.oldNode?.text ?? "a node") is gone, leaves or is drained"
        case .surplus: "the group has too many replicas"
        case .zones: "that spreads the replicas over more zones"
        case .load: "that spreads the replicas more evenly"
        case .leaders: "that spreads the leaders more evenly"
        case .space: "the disk of \(move.change.node.text) is nearly full"
        case .request: "\(move.change.principal?.text ?? "a person") asked for it"
        }
    }
}
