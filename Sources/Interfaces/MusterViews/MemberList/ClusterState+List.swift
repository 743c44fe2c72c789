internal import MusterList
package import MusterModel
internal import MusterState

extension ClusterState {
    /// Nil in a Raft cluster.
    package var listVersion: MembershipVersion? { hasMemberList ? membershipVersion : nil }

    /// What an accepted request in a list of members waits for.
    package func copyProgress(for action: Request.Action) -> String {
        var target = action.node
        if case .replace(_, let successor?) = action { target = successor }
        guard let target, let node = nodes[target] else { return "it waits for a manager" }
        if let source = node.listing.source {
            return "\(target) is copying the data from \(source)"
        }
        let failure = node.listing.failure.map { Refusal.copyFailed(target, $0.count, $0.reason) }
        return (refusalStillInEffect(of: target) ?? failure)?.sentence
            ?? "\(target) waits for its copy"
    }
}
