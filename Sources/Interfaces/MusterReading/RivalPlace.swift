internal import MusterFindings
internal import MusterJournal
import MusterLog
import MusterModel
import MusterWire

/// Finds the addresses of two processes that use the name of the same node.
enum RivalPlace {
    /// Where the other process of a conflict is; nil for other symptoms, or if it has announced no address.
    static func sentence(for symptom: Symptom, _ state: ClusterState, _ log: any EventLog)
        async throws -> String?
    {
        guard case .node(let id, .identityConflict(let conflict)) = symptom.condition,
            conflict.code == .identityConflict, let node = state.nodes[id],
            let other = try await address(of: conflict.text, id, node, state, log)
        else { return nil }
        let own =
            switch node.address {
            case "": ""
            case other: ", as the accepted one has"
            default: ", and the accepted one is at \(node.address)"
            }
        return "the other process has the address \(other)\(own)"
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
