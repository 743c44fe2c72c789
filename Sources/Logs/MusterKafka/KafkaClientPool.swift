import MusterLog
import MusterValues
import Synchronization

/// The clients that requests and readers of history share, because each new one has to connect and log in.
///
/// The isolation level belongs to a client, so inputs have their own. A client serves any number of
/// requests, but one reader at a time.
final class KafkaClientPool: Sendable {
    private let settings: KafkaSettings
    /// The key is whether the clients read inputs.
    private let shelves = Mutex<[Bool: Shelf]>([:])

    private struct Shelf {
        let first: KafkaClient
        var isFirstLent = false
        /// For a reader within another one.
        var spare: KafkaClient?
    }

    init(_ settings: KafkaSettings) { self.settings = settings }

    /// The client for requests.
    func first(isForInputs: Bool) throws(LogError) -> KafkaClient {
        try shelves.withLock { shelves throws(LogError) in
            if let shelf = shelves[isForInputs] { return shelf.first }
            let client = try KafkaConsumer.client(settings, for: .history, isForInputs: isForInputs)
            // librdkafka follows the leaders of a topic only if the client has a handle of it.
            for topic in Topic.allCases { client.handle(of: topic) }
            shelves[isForInputs] = Shelf(first: client)
            return client
        }
    }

    /// A client that no other reader uses until `takeBack`.
    func lend(isForInputs: Bool) throws(LogError) -> KafkaClient {
        let first = try first(isForInputs: isForInputs)
        let idle = shelves.withLock { shelves in
            if shelves[isForInputs]?.isFirstLent == true {
                return shelves[isForInputs]?.spare.take()
            }
            shelves[isForInputs]?.isFirstLent = true
            return first
        }
        if let idle { return idle }
        return try KafkaConsumer.client(settings, for: .history, isForInputs: isForInputs)
    }

    func takeBack(_ client: KafkaClient, isForInputs: Bool) {
        shelves.withLock { shelves in
            if shelves[isForInputs]?.first === client {
                shelves[isForInputs]?.isFirstLent = false
            } else if shelves[isForInputs]?.spare == nil {
                shelves[isForInputs]?.spare = client
            }
        }
    }

    /// A spare client sends no requests, so it would not learn of new partitions for minutes.
    func dropSpares() {
        _ = shelves.withLock { [$0[false]?.spare.take(), $0[true]?.spare.take()] }
    }
}
