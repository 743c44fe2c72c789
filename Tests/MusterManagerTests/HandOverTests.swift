import MusterManager
import Synchronization
import Testing

struct HandOverTests {
    @Test func `a manager works on a lost partition for the length of the hand-over`() async {
        let received = Mutex<[Set<Int32>]>([])
        let length = Duration.milliseconds(200)
        let start = ContinuousClock.now
        let handOver = HandOver(length: length) { partitions in
            received.withLock { $0.append(partitions) }
        }
        await handOver.follow(AsyncStream([[0, 1, 2], [1], [1, 3]].map(Set.init)))
        #expect(ContinuousClock.now - start >= length)
        let all = received.withLock { $0 }
        #expect(all.prefix(2) == [[0, 1, 2], [0, 1, 2]])
        #expect(all.last == [1, 3])
    }

    @Test func `a cancelled hand-over does not release a partition`() async {
        let received = Mutex<[Set<Int32>]>([])
        let handOver = HandOver(length: .seconds(3600)) { partitions in
            received.withLock { $0.append(partitions) }
        }
        let (assignments, assign) = AsyncStream.makeStream(of: Set<Int32>.self)
        let following = Task { await handOver.follow(assignments) }
        assign.yield([0, 1])
        assign.yield([0])
        assign.yield([0, 2])
        while received.withLock({ $0.count }) < 3 { await Task.yield() }
        following.cancel()
        await following.value
        #expect(received.withLock { $0 } == [[0, 1], [0, 1], [0, 1, 2]])
    }
}

extension AsyncStream where Element: Sendable {
    fileprivate init(_ elements: [Element]) {
        self.init { continuation in
            for element in elements { continuation.yield(element) }
            continuation.finish()
        }
    }
}
