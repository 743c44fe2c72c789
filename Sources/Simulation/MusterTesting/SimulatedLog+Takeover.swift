internal import MusterLog
package import MusterManager
package import MusterModel

extension SimulatedLog {
    /// The answer to `LoopEffect.begin`.
    ///
    /// - Parameter inputs: the partitions of facts, requests and heartbeats that the manager reads.
    package func offsets(for takeover: Takeover, inputs: [TopicPartition]) -> TakeoverOffsets {
        let (ask, partition, lookBack) = (takeover.ask, takeover.partition, takeover.lookBack)
        let since = [takeover.since, record(at: takeover.firstEvent)?.appended].compactMap { $0 }
            .min()
        var heartbeats = SortedMap<TopicPartition, Offset>()
        var heardFrom: Timestamp?
        for place in inputs where place.topic == .heartbeats {
            guard let all = records[place], let newest = all.last else { continue }
            let moment = min(since ?? newest.appended, newest.appended - lookBack)
            heartbeats[place] = all.first { $0.appended >= moment }?.position.offset
            heardFrom = max(heardFrom ?? moment, moment)
        }
        return TakeoverOffsets(
            ask: ask, partition: partition, kept: inputs.map { ($0, Offset.zero..<end(of: $0)) },
            heartbeats: heartbeats, heardFrom: heardFrom,
            journalEnd: end(of: TopicPartition(.journal, partition)))
    }
}
