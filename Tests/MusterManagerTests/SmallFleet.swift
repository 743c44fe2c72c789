import MusterLog
import MusterModel
import MusterTesting
import MusterWire

/// Three nodes with one group. They publish messages only on request and have no clock.
struct SmallFleet {
    let log: any EventLog
    let cluster: ClusterID
    let partition: Int32
    let names: [NodeID] = ["n1", "n2", "n3"].map(NodeID.init(unchecked:))
    var silent: Set<NodeID> = []
    /// Whether the leader reaches the silent nodes, because only their agents are down.
    var areReached = false
    /// Whether the leader names the stores of the members.
    private let hasStores: Bool
    private var count = 0
    private static let group = GroupID(unchecked: "g1")
    private static let boot = Identifier(high: 2, low: 2)

    init(log: any EventLog, cluster: String, partitions: UInt32, hasStores: Bool = true) {
        self.log = log
        self.hasStores = hasStores
        self.cluster = ClusterID(unchecked: cluster)
        partition = Partitioner.partition(of: self.cluster, count: partitions)
    }

    func identity(_ node: NodeID) -> NodeIdentity {
        let low = UInt64(names.firstIndex(of: node) ?? 9)
        return NodeIdentity(node: node, store: Identifier(high: 1, low: low), start: Incarnation(1))
    }

    mutating func publish(_ content: InputMessage.Content) async throws {
        count += 1
        let message = InputMessage(cluster, content)
        let record = message.outgoing(EventOrigin(id: "e\(count)", source: "/test"))
        _ = try await log.append(
            NewRecord(
                TopicPartition(record.topic, partition), key: record.key,
                headers: record.headers, value: record.value))
    }

    var announcements: [InputMessage.Content] {
        let group = NodeGroup(group: Self.group, capabilities: Capabilities(), applied: nil)
        let nodes = names.map { NodeUp.voter(identity($0), boot: Self.boot, groups: [group]) }
        return nodes.map { .fact(.nodeUp($0)) } + [.fact(.groupObserved(report()))]
    }

    /// The heartbeats of the nodes that are not silent, and the report of the leader.
    var evidence: [InputMessage.Content] {
        let heartbeats = names.filter { !silent.contains($0) }.map {
            Heartbeat(identity: identity($0), boot: Self.boot, copies: [])
        }
        return heartbeats.map { .heartbeat($0) } + [.report(report())]
    }

    mutating func up() async throws {
        for content in announcements { try await publish(content) }
    }

    mutating func beat() async throws {
        for content in evidence { try await publish(content) }
    }

    /// The report of the leader n1.
    private func report() -> GroupsReport {
        let group = ScriptedGroup(voters: names.map(identity), term: 3, version: 7)
        let report = group.report(
            as: Self.group, namesStores: hasStores, unreached: areReached ? [] : Array(silent))
        return GroupsReport(observer: identity(names[0]), groups: [report])
    }
}
