import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire

// What tests of single rules do with a world.

extension JournalWorld {
    /// A world with one manager that owns all partitions and has no work left.
    static func calm(
        window: Int = 4, queue: Int = 20_000, clusters: [String]? = nil
    ) async throws -> JournalWorld {
        var world = try JournalWorld(seed: 1, managers: 2, clusters: clusters)
        world.isCalm = true
        (world.windowMax, world.queueMax) = (window, queue)
        try await world.begin(0)
        try world.tell(0, [.assigned([0, 1])])
        try world.rest(0)
        return world
    }

    /// The events partition of a fleet's cluster.
    func home(_ fleet: Int) -> TopicPartition {
        TopicPartition(
            .events, Partitioner.partition(of: fleets[fleet].cluster, count: Self.partitions))
    }

    /// Appends an input to its own partition, or to the given one.
    mutating func say(
        _ fleet: Int, _ content: InputMessage.Content, in wrong: TopicPartition? = nil
    ) {
        let cluster = fleets[fleet].cluster
        step += 1
        let record = InputMessage(cluster, content).outgoing(
            EventOrigin(id: "e\(step)", source: "/world"))
        let place = wrong ?? TopicPartition(record.topic, home(fleet).partition)
        inputs[Position(place, end(of: place))] = WorldInput(
            cluster: cluster, content: content, correlation: "e\(step)", appended: clock,
            head: audit.count(of: cluster))
        _ = append(
            NewRecord(place, key: record.key, headers: record.headers, value: record.value))
    }

    /// Announces the start of a node with the given number.
    mutating func start(_ fleet: Int, _ start: Int, node: Int = 0) {
        let identity = WorldFleet.identity(node, UInt64(start))
        say(fleet, .fact(.nodeUp(.voter(identity, boot: WorldFleet.boot(identity), groups: []))))
    }

    /// The newest checkpoint of a partition.
    func checkpoint(_ partition: Int32) throws -> Checkpoint? {
        let key = Checkpoint.key(of: partition)
        let all = records[TopicPartition(.snapshots, partition)] ?? []
        let value = all.last { $0.key == key }?.value
        return try value.map { try Checkpoint($0, reader: JSONReader()) }
    }
}
