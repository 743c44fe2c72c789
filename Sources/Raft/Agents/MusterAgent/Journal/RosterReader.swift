package import MusterLog
package import MusterModel
internal import MusterRuntime
package import MusterWire
internal import Synchronization

/// Reads the members view of a cluster, for executors that need to know which nodes take part in it.
package final class RosterReader: Sendable {
    private let log: any EventLog
    private let cluster: ClusterID
    private let state = Mutex(State())

    private struct State {
        var members = SortedMap<NodeID, MemberRecord>()
        /// What was read.
        var end: Offset?
        /// The partition of the cluster.
        var home: Int32?
        /// The log in which all this was read.
        var generation: Hash?
    }

    package init(_ log: any EventLog, of cluster: ClusterID) {
        self.log = log
        self.cluster = cluster
    }

    private func home() async throws -> Int32 {
        let known = state.withLock { $0.generation == log.generation ? $0.home : nil }
        if let known { return known }
        let found = try await log.partition(of: cluster)
        state.withLock { state in
            if state.generation != log.generation { state = State(generation: log.generation) }
            state.home = found
        }
        return found ?? 0
    }

    /// The newest record of each node, as the log has them at the time of the call.
    ///
    /// - Throws: errors of the log; `unavailable` if the end was not reached in time.
    package func members() async throws -> SortedMap<NodeID, MemberRecord> {
        let partition = TopicPartition(.members, try await home())
        let before = state.withLock { $0.end } ?? .zero
        let range = try await log.range(of: partition)
        let isOtherLog = state.withLock { state in
            let isSame = state.generation == log.generation && before <= range.upperBound
            if !isSame { state = State() }
            return !isSame
        }
        if isOtherLog { return try await members() }
        let start = max(range.lowerBound, state.withLock { $0.end } ?? range.lowerBound)
        if start >= range.upperBound { return state.withLock { $0.members } }
        let (news, end) = try await read(start..<range.upperBound, of: partition)
        return state.withLock { state in
            for record in news where record.cluster == cluster {
                // Two calls may read the same records, and records are repeated.
                let known = state.members[record.node]
                if known.map({ $0.sequence <= record.sequence }) ?? true {
                    state.members[record.node] = record
                }
            }
            state.end = max(state.end ?? end, end)
            return state.members
        }
    }

    private func read(_ range: Range<Offset>, of partition: TopicPartition) async throws
        -> (news: [MemberRecord], end: Offset)
    {
        let events = CloudEventReader()
        return try await log.withReader(for: .history) { reader in
            reader.assign(partition, from: range.lowerBound)
            var (news, position): ([MemberRecord], Offset) = ([], range.lowerBound)
            while position < range.upperBound {
                let batches = try await reader.next(max: 1024, waitingUpTo: .seconds(2))
                if batches.isEmpty {
                    throw LogError.unavailable(log: log.url, reason: "the members were not read")
                }
                for batch in batches {
                    for index in batch.indices {
                        // Unreadable records and those of other versions say nothing.
                        let input = try? AgentInput(batch.record(at: index), events)
                        if case .member(let record)? = input { news.append(record) }
                    }
                    position = batch.next
                }
            }
            return (news, position)
        }
    }
}
