import MusterListSimulation
import MusterModel
import Testing

/// What services read is whole, whatever happens to the appends of managers.
struct PublishingOrderTests {
    private func stage(seed: UInt64 = 0, latencyMax: Int64 = 1) async throws -> ListStage {
        var options = ListStage.Options()
        (options.seed, options.partitions, options.latencyMax) = (seed, 1, latencyMax)
        let stage = ListStage(options)
        for number in 1...2 { try await stage.startManager(number) }
        stage.assign([0], to: 1)
        try stage.wait(.seconds(2))
        return stage
    }

    private func join(
        _ numbers: ClosedRange<Int>, on stage: ListStage, every pause: Duration = .zero
    ) throws {
        for number in numbers {
            try stage.append(
                ListInput(
                    event: "nodeUp", of: "n\(number)", in: "web", id: "up\(number)",
                    ["keepsData": .flag(false)]))
            try stage.wait(pause)
        }
    }

    /// Gives one append to a topic this fate.
    private func spoil(
        append number: Int, to topic: Topic, as fate: AppendFate, on stage: ListStage
    ) {
        var count = 0
        stage.fate = {
            if $0 == topic { count += 1 }
            return $0 == topic && count == number ? fate : .written
        }
    }

    private func versions(on stage: ListStage) -> [UInt64] {
        stage.published("web").distinctCommands.compactMap(\.version)
    }

    @Test(arguments: AppendFate.allCases)
    func `a version appears only after all earlier ones`(fate: AppendFate) async throws {
        let stage = try await stage()
        spoil(append: 3, to: .commands, as: fate, on: stage)
        try join(1...6, on: stage)
        try join(7...20, on: stage, every: .milliseconds(5))
        try stage.wait(.seconds(10))
        #expect(versions(on: stage) == Array(1...20))
    }

    @Test func `commands do not wait for each other`() async throws {
        let stage = try await stage()
        try join(1...50, on: stage)
        try stage.wait(.milliseconds(20))
        #expect(versions(on: stage) == Array(1...50))
    }

    @Test func `the next manager publishes the commands that have failed before newer ones`()
        async throws
    {
        let stage = try await stage()
        try join(1...2, on: stage, every: .seconds(1))
        stage.fate = { $0 == .commands ? .lost : .written }
        try join(3...5, on: stage, every: .seconds(4))
        stage.crashManager(1)
        stage.fate = { _ in .written }
        try join(6...8, on: stage)
        stage.assign([0], to: 2)
        try stage.wait(.seconds(10))
        #expect(versions(on: stage) == Array(1...8))
    }

    @Test(arguments: 0..<10 as Range<UInt64>)
    func `members does not go back during a hand-over`(seed: UInt64) async throws {
        let stage = try await stage(seed: seed, latencyMax: 40)
        try join(1...50, on: stage, every: .milliseconds(10))
        stage.assign([0], to: 2)
        stage.assign([], to: 1, after: .seconds(1))
        try join(51...250, on: stage, every: .milliseconds(10))
        try stage.wait(.seconds(20))
        let read = stage.published("web").nodeRecords.map(\.version)
        #expect(read == read.sorted())
        #expect(stage.published("web").members.count == 250)
        #expect(versions(on: stage) == Array(1...250))
    }

    @Test(arguments: 0..<20 as Range<UInt64>)
    func `members does not go back if an idle list gets busy in a hand-over`(seed: UInt64)
        async throws
    {
        let stage = try await stage(seed: seed, latencyMax: 40)
        try join(1...1, on: stage, every: .seconds(5))
        stage.assign([0], to: 2)
        stage.assign([], to: 1, after: .seconds(1))
        try stage.wait(.milliseconds(400))
        try join(2...100, on: stage, every: .milliseconds(10))
        try stage.wait(.seconds(20))
        let read = stage.published("web").nodeRecords.map(\.version)
        #expect(read == read.sorted())
        #expect(stage.published("web").members.count == 100)
    }

    @Test func `an outdated view that arrives late is not the last of its node`() async throws {
        let stage = try await stage()
        spoil(append: 1, to: .members, as: .late, on: stage)
        try join(1...1, on: stage, every: .milliseconds(200))
        try join(2...2, on: stage, every: .milliseconds(200))
        try stage.append(ListInput(event: "nodeDown", of: "n1", in: "web", id: "down"))
        try stage.wait(.seconds(15))
        let read = stage.published("web").nodeRecords.filter { $0.node == "n1" }.map(\.seq)
        #expect(read != read.sorted(), "the late view has arrived")
        #expect(read.last == read.max())
    }
}
