internal import MusterLog
internal import MusterModel

/// The loop of one manager with an in-memory log, on one thread: the cost of decisions without that
/// of a real log.
package struct LoopBenchmark {
    package init() {}

    /// A new node joins in each of `services` services: it starts, its join starts, and its first
    /// command is issued.
    ///
    /// - Returns: the seconds, and the number of decisions.
    package func sustained(_ services: Int) throws -> (seconds: Double, decisions: Int) {
        let services = (0..<services).map { SampleService($0) }
        var world = try founded(services)
        // A new manager waits for a new heartbeat.
        world.moment += .milliseconds(1)
        world.append(services.map(\.joined))
        let (before, decided) = (world.worked, world.end(.journal))
        try world.work()
        let commands = world.end(.commands)
        guard commands == services.count else {
            throw BenchmarkFailure("\(commands) commands for \(services.count) newcomers")
        }
        let seconds = (world.worked - before) / .seconds(1)
        return (seconds, world.end(.journal) - decided)
    }

    /// Reads `count` heartbeats of a thousand services.
    ///
    /// - Returns: the seconds.
    package func heartbeats(_ count: Int) throws -> Double {
        let services = (0..<1000).map { SampleService($0) }
        var world = try founded(services)
        world.append((0..<count).map { services[$0 % services.count].heartbeat($0) })
        let before = world.worked
        try world.work()
        return (world.worked - before) / .seconds(1)
    }

    /// A fleet without changes. Every node sends a heartbeat every three seconds, and reports all
    /// its groups every two seconds.
    ///
    /// - Returns: the processor time of the loop as a share of the log's time.
    package func fleet(
        _ count: Int, nodeCount: Int = 9, groupCount: Int = 16, seconds: Int = 30
    ) throws -> Double {
        let services = (0..<count).map {
            SampleFleet($0, nodeCount: nodeCount, groupCount: groupCount)
        }
        var world = try LoopWorld()
        // In parts, as from a real log. Otherwise the waiting records would use most of the memory.
        for start in stride(from: 0, to: count, by: 50) {
            for service in services[start..<min(start + 50, count)] {
                world.append(service.founded)
            }
            try world.work()
        }
        var (before, decided) = (world.worked, 0)
        // The first seconds do not count, because the state of nodes and groups is created then.
        for second in 0..<(seconds + 6) {
            if second == 6 { (before, decided) = (world.worked, world.end(.journal)) }
            world.moment = .seconds(second)
            for service in services {
                if second % 3 == 0 { world.append(service.beats(second)) }
                if second % 2 == 0 { world.append(service.observed(second, isSoft: true)) }
            }
            try world.work()
        }
        guard world.end(.journal) == decided else {
            throw BenchmarkFailure("\(world.end(.journal) - decided) decisions in a fleet at rest")
        }
        return (world.worked - before) / .seconds(1) / Double(seconds)
    }

    /// Observations with news, one after another, in a service of 15 nodes with 100 groups.
    ///
    /// - Returns: the seconds of one observation, from its record until its decision was read back
    ///   and published: without other services, and with `others` services without changes. Each
    ///   value is the best of several alternating rounds of `count` observations.
    package func observation(
        _ count: Int, beside others: Int, nodeCount: Int = 15, groupCount: Int = 100,
        rounds: Int = 5
    ) throws -> (alone: Double, beside: Double) {
        let large = SampleFleet(0, nodeCount: nodeCount, groupCount: groupCount)
        var (alone, crowded) = (try LoopWorld(), try LoopWorld())
        alone.append(large.founded)
        crowded.append(large.founded)
        for number in 0..<others {
            crowded.append(SampleFleet(number + 1, nodeCount: 9, groupCount: 16).founded)
        }
        try alone.work()
        try crowded.work()
        var best = (alone: Double.infinity, beside: Double.infinity)
        for round in 0..<rounds {
            let news = (0..<count).map { large.news(round * count + $0) }
            best.alone = min(best.alone, try alone.seconds(for: news))
            best.beside = min(best.beside, try crowded.seconds(for: news))
        }
        return best
    }

    private func founded(_ services: [SampleService]) throws -> LoopWorld {
        var world = try LoopWorld()
        world.append(services.flatMap { [$0.configured, $0.founded] })
        world.append(services.map { $0.observed(isSoft: false) })
        world.append(services.flatMap(\.signs))
        try world.work()
        return world
    }
}
