internal import MusterLog
package import MusterManager
package import MusterModel

extension SimulatedLog {
    /// The partitions of facts, requests and heartbeats.
    package var inputPartitions: [TopicPartition] {
        [Topic.events, .requests, .heartbeats].flatMap(partitions)
    }

    /// The answer to `LoopEffect.begin`.
    package func offsets(for takeover: Takeover) -> TakeoverOffsets {
        let (ask, partition, lookBack) = (takeover.ask, takeover.partition, takeover.lookBack)
        let inputs = inputPartitions
        let waiting = partitions(of: .events).compactMap {
            record(at: Position($0, takeover.resumed[$0] ?? .zero))?.appended
        }
        let since = (waiting + [takeover.since].compactMap { $0 }).min()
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
