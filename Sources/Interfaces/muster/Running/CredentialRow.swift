import MusterCommandLine
import MusterGateway
import MusterJournal
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRemote
import MusterRuntime
import MusterState
import MusterViews

/// A credential as `muster token` shows it.
struct CredentialRow: ResultObject {
    let grant: Grant
    var isOfRemovedNode = false

    static let form = ResultForm<CredentialRow>([
        .init("id", "the id, as the journal names it") { $0.grant.id },
        .init("role", "node, machine, observer, reader or operator") {
            $0.grant.owner.role.rawValue
        },
        .init("name", "the name of its holder") { $0.grant.owner.name.text },
        .init("cluster", "the cluster of a node, a machine or an observer") {
            $0.grant.owner.cluster
        },
        .init("certificate", "the common name of its certificate; absent for a token") {
            $0.grant.certificateName
        },
        .init("created", "when it was created") { $0.grant.created },
        .init("note", "`removed` for a node that was removed from its cluster; absent otherwise") {
            $0.isOfRemovedNode ? "removed" : nil
        },
    ])

    /// The rows with what the log knows about their nodes.
    static func rows(of grants: [Grant], _ call: Invocation) async -> [CredentialRow] {
        var clusters: [ClusterState] = []
        if grants.contains(where: { $0.owner.role == .node }) {
            do {
                clusters = try await call.withLog(for: .read) {
                    try await ProjectionLoader().load($0).clusters
                }
            } catch {
                // The list is needed most when something is broken.
                call.logger.warning("removed nodes are not marked, because the log cannot be read")
            }
        }
        return grants.map { grant in
            let state = clusters.first { $0.id == grant.owner.cluster }
            let node = NodeID(unchecked: grant.owner.name.text)
            return CredentialRow(
                grant: grant,
                isOfRemovedNode: grant.owner.role == .node && state?.wasRemoved(node) == true)
        }
    }
}

extension ClusterState {
    /// Whether the node has left the cluster and is not on its way back. It may have been forgotten since.
    fileprivate func wasRemoved(_ node: NodeID) -> Bool {
        [.known, .removed, nil].contains(membership(of: node))
            && tombstones.values.contains { $0.node == node }
    }
}
