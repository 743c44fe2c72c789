import MusterJournal
import MusterList
import MusterLog
import MusterModel
import MusterReading
import MusterViews
import MusterWire

/// Finds the processes that send heartbeats to a list without a `nodeUp` that counts.
///
/// The journal has nothing about them, so this reads the heartbeats of the last lease.
struct StrayHeartbeats {
    private let query: Query
    /// The one requested cluster; nil: all clusters.
    private let named: ClusterID?
    /// Its journal partition.
    private let only: Int32?
    private let states: [ClusterID: ClusterState]
    /// The `nodeUp` that belongs to a later heartbeat may not have been read yet.
    private let end: Timestamp

    private struct Key: Hashable {
        let cluster: ClusterID
        let node: NodeID
    }

    init(
        _ query: Query, _ states: [ClusterState], _ backlog: Backlog, named: ClusterID?,
        only: Int32?
    ) {
        (self.query, self.named, self.only) = (query, named, only)
        self.states = Dictionary(uniqueKeysWithValues: states.map { ($0.id, $0) })
        end = min(query.now, backlog.oldest ?? query.now) - StrayHeartbeat.grace
    }

    func problems() async throws -> [Problem] {
        if let named, isOfRaft(named) { return [] }
        let leases = states.values.filter(\.hasMemberList).compactMap { $0.policy?.lease }
        let since = query.now - StrayHeartbeat.grace - leases.reduce(ListPolicy().lease, max)
        var found: [Key: (stray: StrayHeartbeat, mark: ProcessMark)] = [:]
        try await read(.heartbeats, since: since) { message, time in
            guard time <= end, case .heartbeat(let heartbeat) = message.content else { return }
            let state = states[message.cluster]
            // The kind of any other cluster is open, and an agent of Raft sends the full form.
            guard state?.hasMemberList == true || heartbeat.isShort,
                let stray = StrayHeartbeat(
                    heartbeat, at: time, in: state.flatMap { query.decidedFold($0.id) })
            else { return }
            found[Key(cluster: message.cluster, node: heartbeat.identity.node)] = (
                stray, heartbeat.mark
            )
        }
        if found.isEmpty { return [] }
        // A rival that has stopped is forgotten, but its heartbeats are still there.
        try await read(.events, since: since) { message, _ in
            guard case .fact(let fact) = message.content, let event = LifecycleEvent(fact),
                event.kind == .nodeDown || event.kind == .nodeLeaving
            else { return }
            let key = Key(cluster: message.cluster, node: event.node)
            if found[key]?.mark == event.mark
                || found[key]?.mark.namesSameProcess(as: event.mark) == true
            {
                found[key] = nil
            }
        }
        let byCluster = Dictionary(grouping: found, by: \.key.cluster)
        return byCluster.sorted { $0.key < $1.key }.flatMap { cluster, entries in
            StrayHeartbeat.problems(
                entries.map(\.value.stray), in: cluster, isDecided: states[cluster] != nil)
        }
    }

    private func isOfRaft(_ cluster: ClusterID) -> Bool {
        states[cluster].map { !$0.hasMemberList && !$0.nodes.isEmpty } ?? false
    }

    /// Passes on the readable messages of the clusters that are, or may become, lists.
    private func read(_ topic: Topic, since: Timestamp, _ body: (InputMessage, Timestamp) -> Void)
        async throws
    {
        let inputs = InputReader()
        let keysOfRaft = Set(states.keys.filter(isOfRaft).map { Array($0.text.utf8) })
        for number in try await query.log.partitions(of: topic)
        where only == nil || number % query.shares == only {
            try await query.log.readInPlace(TopicPartition(topic, number), since: since) {
                batch, index in
                // The reports of many groups are expensive to parse.
                if let key = batch[index].key, keysOfRaft.contains(Array(key)) { return }
                if let named, !batch[index].mayContain(named.text) { return }
                // Unreadable inputs are in quarantine.
                let message =
                    inputs.signOfLife(batch, index) ?? (try? inputs.read(batch, index))?.message
                guard let message, message.cluster == named ?? message.cluster,
                    !isOfRaft(message.cluster)
                else { return }
                body(message, batch[index].appended)
            }
        }
    }
}
