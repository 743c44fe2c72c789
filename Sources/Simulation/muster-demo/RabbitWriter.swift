import MusterModel
import MusterViews

/// Publishes numbers to quorum queues, and remembers those that were confirmed.
final class RabbitWriter: DemoWriter {
    private let queues: [String]
    private let brokers: @Sendable () -> [String]
    let writes = DemoWrites()

    /// How many messages are published, and how many queues are read, at the same time.
    private static let lanes = 4

    /// - Parameter brokers: the URLs of the brokers that may answer.
    init(_ queues: [String], _ brokers: @escaping @Sendable () -> [String]) {
        self.queues = queues
        self.brokers = brokers
    }

    func run() async {
        await withTaskGroup { tasks in
            for lane in 0..<Self.lanes { tasks.addTask { await self.publish(from: lane) } }
            tasks.addTask { await self.declareShortLived() }
        }
    }

    private func publish(from lane: Int) async {
        let client = RabbitClient(limit: .seconds(5))
        var (number, place) = (lane, lane)
        while !Task.isCancelled {
            number += Self.lanes
            let urls = brokers()
            if !urls.isEmpty {
                do throws(RabbitClient.Problem) {
                    let url = urls[place % urls.count]
                    if try await client.publish("\(number)", to: queue(of: number), at: url) {
                        writes.add(number)
                    }
                } catch {
                    // The message may be there or not. The next one goes to another broker.
                    place += 1
                }
            }
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .milliseconds(100))
        }
    }

    /// Declares a queue every few seconds, which the broker soon deletes.
    ///
    /// It begins after the first confirmed message. Before that, brokers may still be starting, and
    /// a queue would get too few replicas.
    private func declareShortLived() async {
        let client = RabbitClient(limit: .seconds(5))
        var number = 0
        while !Task.isCancelled {
            number += 1
            if !writes.numbers.isEmpty, let url = brokers().randomElement() {
                // The next one is declared even if this one fails.
                try? await client.declare(
                    ["\(RabbitStory.shortLived)\(number)"], expiry: .seconds(4), at: url)
            }
            // As above.
            try? await Task.sleep(for: .seconds(2))
        }
    }

    private func queue(of number: Int) -> String { queues[number % queues.count] }

    // MARK: The check

    func check() async throws -> (count: Int, missing: [String]) {
        // Messages that are confirmed during the search are checked next time.
        let numbers = writes.numbers
        var missing = numbers
        // A broker that stops during a search returns the messages late, so they are not seen once.
        for attempt in 0..<10 where !missing.isEmpty {
            if attempt > 0 { try await Task.sleep(for: .seconds(1)) }
            missing.subtract(try await found(in: Set(missing.map(queue))))
        }
        return (numbers.count, missing.sorted().map { "\($0) in \(queue(of: $0))" })
    }

    private func found(in queues: Set<String>) async throws -> [Int] {
        let queues = Array(queues)
        return try await withThrowingTaskGroup(of: [Int].self) { tasks in
            for lane in 0..<Self.lanes {
                tasks.addTask {
                    var numbers: [Int] = []
                    for place in stride(from: lane, to: queues.count, by: Self.lanes) {
                        numbers += try await self.numbers(in: queues[place])
                    }
                    return numbers
                }
            }
            return try await tasks.reduce(into: []) { $0 += $1 }
        }
    }

    /// Asks the brokers one after another until one answers.
    private func numbers(in queue: String) async throws(RabbitClient.Problem) -> [Int] {
        let client = RabbitClient(limit: .seconds(60))
        var last = RabbitClient.Problem(description: "there is no broker")
        for url in brokers() {
            do throws(RabbitClient.Problem) {
                return try await client.messages(of: queue, at: url).compactMap { Int($0) }
            } catch {
                last = error
            }
        }
        throw last
    }
}
