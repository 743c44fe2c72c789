internal import MusterFindings
internal import MusterJournal
import MusterLog
import MusterModel
import MusterWire

/// What the log knows of a second process that uses the name of a node.
struct RivalProcess {
    private let node: NodeState
    /// Its last announced address; nil if it has announced none.
    private var address: String?
    /// Its first announcement; nil if none was found.
    private var announced: Timestamp?

    /// The other process may have started long before.
    private static let lookBack: Duration = .seconds(24 * 3600)

    /// Nil if the symptom is no conflict of identities.
    static func find(for symptom: Symptom, _ state: ClusterState, _ log: any EventLog) async throws
        -> RivalProcess?
    {
        guard case .node(let id, .identityConflict(let conflict)) = symptom.condition,
            conflict.code == .identityConflict, let node = state.nodes[id]
        else { return nil }
        var rival = RivalProcess(node: node)
        let inputs = InputReader()
        for number in try await log.partitions(of: .events) {
            try await log.read(TopicPartition(.events, number), since: node.started - lookBack) {
                record in
                // Unreadable inputs are in quarantine.
                guard let incoming = try? inputs.read(record), incoming.message.cluster == state.id,
                    case .fact(.nodeUp(let up)) = incoming.message.content, up.identity.node == id,
                    "\(up.identity.store)" == conflict.text || "\(up.boot)" == conflict.text
                else { return }
                rival.announced = rival.announced ?? record.appended
                if !up.address.isEmpty { rival.address = up.address }
            }
        }
        return rival
    }

    /// When the later one of the two processes started.
    var conflictSince: Timestamp? { announced.map { max($0, node.started) } }

    /// Where the two processes are.
    var sentence: String? {
        guard let address else { return nil }
        let own =
            switch node.address {
            case "": ""
            case address: ", as the accepted one has"
            default: ", and the accepted one is at \(node.address)"
            }
        return "the other process has the address \(address)\(own)"
    }
}
