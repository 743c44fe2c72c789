import CLibrdkafka
import Foundation
import MusterKafka
import MusterLog
import MusterModel
import MusterTesting
import Synchronization
import Testing

/// Reactions of the client to errors from brokers. The mock brokers return the errors that a test
/// requests.
@Suite(.timeLimit(.minutes(30)))
struct KafkaErrorTests {
    private func withBrokers(
        _ body: (MockBrokers, KafkaLog) async throws -> Void
    ) async throws {
        let brokers = try MockBrokers(1)
        for topic in Topic.allCases { brokers.create("m.\(topic.name)", 2) }
        var options = try KafkaOptions(url: "kafka://\(brokers.servers)/m")
        options.timeout = .seconds(120)
        let log = try await KafkaLog.open(options)
        do {
            try await body(brokers, log)
        } catch {
            await log.close()
            throw error
        }
        await log.close()
    }

    private func texts(_ log: KafkaLog, _ count: Int) async throws -> [String] {
        try await log.read(count, of: journal).map {
            String(decoding: $0.value ?? [], as: UTF8.self)
        }
    }

    @Test func `after a fatal error, the producer is replaced, and this is reported`() async throws
    {
        try await withBrokers { brokers, log in
            _ = try await log.append(record("a"))
            brokers.fail(.produce, with: [RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER])
            await #expect(throws: LogError.self) { _ = try await log.append(record("b")) }
            var told = log.producerReplacements.makeAsyncIterator()
            #expect(await told.next() != nil)
            _ = try await log.append(record("c"))
            let found = try await texts(log, 2)
            #expect(found == ["a", "c"])
        }
    }

    @Test func `all appends in flight succeed or fail when the producer is replaced`() async throws
    {
        try await withBrokers { brokers, log in
            _ = try await log.append(record("a"))
            brokers.fail(.produce, with: [RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER])
            let results = await withTaskGroup(of: Bool.self) { tasks in
                for number in 0..<100 {
                    tasks.addTask { (try? await log.append(record("\(number)"))) != nil }
                }
                return await tasks.reduce(into: [Bool]()) { $0.append($1) }
            }
            #expect(results.count == 100 && results.contains(false))
            // Appends that are submitted before the new producer exists fail with the old one.
            while (try? await log.append(record("z"))) == nil { await Task.yield() }
            let stored = results.filter { $0 }.count
            // A failed append may have arrived too, so only the position tells the length.
            let last = try await log.append(record("last"))
            let found = try await texts(log, Int(last.offset.value) + 1).dropLast()
            #expect(found.last == "z" && found.count >= stored + 2, "\(found.count) \(stored)")
        }
    }

    @Test func `appends that begin while the producer fails are completed`() async throws {
        // librdkafka copies a record between its check for a fatal error and the queue. A large one takes long.
        let large = record(String(repeating: "x", count: 4 << 20))
        for _ in 0..<10 {
            try await withBrokers { brokers, log in
                _ = try await log.append(record("a"))
                brokers.fail(.produce, with: [RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER])
                let records = [record("b")] + Array(repeating: large, count: 8)
                let completed = Mutex(0)
                for each in records { log.submit(each) { _ in completed.withLock { $0 += 1 } } }
                try await eventually("every append is completed") {
                    completed.withLock { $0 } == records.count
                }
            }
        }
    }

    @Test func `the offset and time of a record that the brokers already have are looked up`()
        async throws
    {
        try await withBrokers { brokers, log in
            _ = try await log.append(record("a"))
            _ = try await log.append(record("b"))
            // The brokers return this error if the response to an earlier attempt was lost. It has
            // neither an offset nor a time.
            brokers.fail(.produce, with: [RD_KAFKA_RESP_ERR_DUPLICATE_SEQUENCE_NUMBER])
            try await Task.sleep(for: .milliseconds(5))
            let again = try await log.append(record("b"))
            let stored = try await log.read(2, of: journal)[1]
            #expect(again == Appended(offset: stored.position.offset, appended: stored.appended))
            #expect(again.offset == Offset(1))
            brokers.fail(.produce, with: [RD_KAFKA_RESP_ERR_DUPLICATE_SEQUENCE_NUMBER])
            await #expect(throws: LogError.self) { _ = try await log.append(record("c")) }
            #expect(try await log.append(record("d")).offset == Offset(2))
        }
    }

    @Test(arguments: [Topic.events, .journal])
    func `the ends of a partition are found after its leader has died`(topic: Topic) async throws {
        let brokers = try MockBrokers(2)
        for topic in Topic.allCases { brokers.create("m.\(topic.name)", 1) }
        brokers.setLeader(of: "m.\(topic.name)", 0, to: 1)
        var options = try KafkaOptions(url: "kafka://\(brokers.servers)/m")
        options.timeout = .seconds(60)
        let log = try await KafkaLog.open(options)
        let partition = TopicPartition(topic, 0)
        let before = try await log.range(of: partition)

        // The brokers name the dead leader until they have elected another one.
        brokers.setDown(1, true)
        async let during = log.range(of: partition)
        try await Task.sleep(for: .milliseconds(500))
        brokers.setLeader(of: "m.\(topic.name)", 0, to: 2)
        #expect(try await during == before)
        #expect(try await log.range(of: partition) == before)
        await log.close()
    }

    @Test func `the newer protocol of consumer groups is refused with the reason`() throws {
        var options = try KafkaOptions(url: "kafka://localhost/m")
        let error = #expect(throws: LogError.self) { try options.set("group.protocol", "consumer") }
        #expect(error?.description.contains("by the classic protocol") == true)
    }

    @Test func `transient errors of the brokers are not visible to callers`() async throws {
        try await withBrokers { brokers, log in
            brokers.fail(
                .produce,
                with: [
                    RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS, RD_KAFKA_RESP_ERR__TRANSPORT,
                    RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION,
                ])
            // A new leader may lack records that the old one has already returned.
            brokers.fail(
                .fetch,
                with: [RD_KAFKA_RESP_ERR__TRANSPORT, RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE])
            for value in ["a", "b", "c"] { _ = try await log.append(record(value)) }
            let found = try await texts(log, 3)
            #expect(found == ["a", "b", "c"])
        }
    }

    @Test func `an unreachable broker is a transient error, and an append succeeds afterwards`()
        async throws
    {
        try await withBrokers { brokers, log in
            _ = try await log.append(record("a"))
            // Only the call that must fail has a short time limit.
            var options = try KafkaOptions(url: "kafka://\(brokers.servers)/m")
            options.timeout = .seconds(3)
            var opened: KafkaLog?
            try await eventually("a second handle is open") {
                do throws(LogError) {
                    opened = try await KafkaLog.open(options)
                } catch {
                    guard error.isTransient else { throw error }
                }
                return opened != nil
            }
            let hasty = try #require(opened)
            brokers.setDown(1, true)
            let error = await #expect(throws: LogError.self) { try await hasty.range(of: journal) }
            #expect(error?.isTransient == true, "\(String(describing: error))")
            await hasty.close()
            async let late = log.append(record("b"))
            brokers.setDown(1, false)
            _ = try await late
            #expect(try await texts(log, 2) == ["a", "b"])
        }
    }

    @Test func `records are appended to brokers without support for compression`() async throws {
        let brokers = try MockBrokers(1)
        // The brokers do not offer the request version that lz4 needs. Some brokers and proxies do
        // the same.
        brokers.limit(.produce, to: 3...7)
        for topic in Topic.allCases { brokers.create("m.\(topic.name)", 2) }
        let log = try await KafkaLog.open(KafkaOptions(url: "kafka://\(brokers.servers)/m"))
        let value = String(repeating: "again and ", count: 1_000)
        _ = try await log.append(record(value))
        #expect(try await texts(log, 1) == [value])
        await log.close()
    }

    @Test func `an append without authorization is a permission error`() async throws {
        try await withBrokers { brokers, log in
            brokers.fail(.produce, with: [RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED])
            do {
                _ = try await log.append(record("a"))
                Issue.record("the record was appended")
            } catch LogError.permission {
                // This error is expected.
            }
        }
    }
}
