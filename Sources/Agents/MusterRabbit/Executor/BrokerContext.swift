internal import MusterModel
internal import MusterWire

/// What an agent knows in one observation, for the diagnosis of faults that concern several brokers.
struct BrokerContext {
    let own: NodeID
    let client: BrokerClient
    let sight: BrokerSight
    let roster: SortedMap<NodeID, MemberRecord>
    /// The brokers whose members were on another disk than their present one.
    let onNewDisks: [NodeID]

    /// Whether this agent reports what all of these brokers see. If none of them is active, all do.
    func isReporter(among nodes: [NodeID]) -> Bool {
        guard let first = nodes.first(where: { roster[$0]?.isActive ?? false }) else {
            return nodes.contains(own)
        }
        return first == own
    }
}
