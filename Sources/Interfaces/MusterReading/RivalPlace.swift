internal import MusterFindings
internal import MusterJournal
import MusterLog
import MusterModel
import MusterViews
import MusterWire

/// Finds the addresses of two processes that use the name of the same node.
enum RivalPlace {
    /// A problem for each conflict in which the other process has announced its address.
    static func problems(of state: ClusterState, _ log: any EventLog) async throws -> [Problem] {
        var found: [Problem] = []
        for (id, node) in state.nodes {
            guard let conflict = node.conflict, conflict.code == .identityConflict,
                let other = try await address(of: conflict.text, id, node, state, log)
            else { continue }
            let own =
                switch node.address {
                case "": ""
                case other: ", as the accepted one has; if that has ended, start the node again"
                default: ", and the accepted one is at \(node.address)"
                }
            found.append(
                Problem(
                    .duplicateNode,
                    "node \(id.text): the other process has the address \(other)\(own)",
                    cluster: state.id, nodes: [id]))
        }
        return found
    }

    /// The last announced address of a disk or process.
    private static func address(
        of who: String, _ id: NodeID, _ node: NodeState, _ state: ClusterState,
        _ log: any EventLog
    ) async throws -> String? {
        let since = node.started - lookBack
        let inputs = InputReader()
        var address: String?
        for number in try await log.partitions(of: .events) {
            try await log.read(TopicPartition(.events, number), since: since) {
                // Unreadable inputs are in quarantine.
                guard let incoming = try? inputs.read($0),
                    incoming.message.cluster == state.id,
                    case .fact(.nodeUp(let up)) = incoming.message.content,
                    up.identity.node == id, !up.address.isEmpty,
                    "\(up.identity.store)" == who || "\(up.boot)" == who
                else { return }
                address = up.address
            }
        }
        return address
    }

    /// The other process may have started long before.
    private static let lookBack: Duration = .seconds(24 * 3600)
}
