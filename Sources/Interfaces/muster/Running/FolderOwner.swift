import MusterAgent
import MusterCommandLine
import MusterCore
import MusterJournal
import MusterLog
import MusterModel
import MusterRuntime
import MusterState

/// Finds out what is wrong when an agent is started with the data directory of another node.
///
/// Either the name of the node is wrong or the directory. Both contain the data of a member
/// somewhere, so the agent changes nothing, and says which of the two options to correct. If the
/// other node never took part in a cluster, its name was a mistake at the first start. The identity
/// is then replaced.
struct FolderOwner {
    let cluster: ClusterID
    let node: NodeID
    /// The address that the agent was given; may be empty.
    let address: String
    /// Nil if hooks control the node's engine.
    let disk: EngineDisk?

    /// - Returns: the identity in the folder if it was never used and may be replaced; nil if the
    ///   folder is new or belongs to this node.
    /// - Throws: an error that names the wrong option.
    func check(_ data: String, _ log: any EventLog) async throws -> NodeFolder.Mark? {
        guard let mark = NodeFolder.mark(in: data),
            mark.cluster == cluster, mark.identity.node != node
        else { return nil }
        // Without the right to read the journal, nothing is replaced.
        let clusters = (try? await ProjectionLoader().load(log))?.clusters ?? []
        let found = clusters.first { $0.id == cluster }
        // A log that does not know the cluster may be the wrong one.
        let isUsed = found?.hasUsed(mark.identity) ?? !NodeFolder.holdsNoData(data, of: mark, disk)
        if !isUsed, mark.member == nil { return mark }
        let owner = mark.identity.node
        throw CommandError(
            .conflict, "\(data) holds the identity of the node \(owner), not of \(node)",
            advice: advice(mark, theirs: found?.nodes[owner], ours: found?.nodes[node]))
    }

    private func advice(_ mark: NodeFolder.Mark, theirs: NodeState?, ours: NodeState?)
        -> EscapedText
    {
        if !address.isEmpty, ours?.address == address, theirs?.address != address {
            return """
                --data is wrong: this is the address of \(node); give the directory with its data
                """
        }
        return """
            --node is wrong: start the agent with --node \(mark.identity.node); if this machine has \
            both nodes, --data is wrong
            """
    }
}

extension ClusterState {
    /// Whether a node with that store takes part in the cluster, or did.
    fileprivate func hasUsed(_ identity: NodeIdentity) -> Bool {
        if tombstones[identity.store] != nil || changes[identity.node] != nil { return true }
        return groups.hasValue { group in
            // Some views do not name the stores.
            let members = group.configuration?.members ?? []
            return members.contains {
                $0.store == identity.store || $0.store == nil && $0.node == identity.node
            }
        }
    }
}
