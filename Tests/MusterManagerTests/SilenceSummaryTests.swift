import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire
import Testing

/// One of three voters has been dead for 30 leases, so its removal is blocked. Leases are 200 ms.
@Suite struct SilenceSummaryTests {
    private static let voters = (0..<3).map { WorldFleet.identity($0, 1) }
    private var world: JournalWorld

    init() async throws {
        world = try JournalWorld(seed: 1, managers: 1, clusters: ["a"])
        (world.isCalm, world.windowMax, world.readsOnlyRecent) = (true, 64, true)
        try await startManager()
        world.say(0, .request(WorldFleet.configuration("r", voters: 3)))
        for node in 0..<3 { world.start(0, 1, node: node) }
        world.say(0, .fact(.groupObserved(WorldFleet.report(Self.voters))))
        try play(rounds: 100)
    }

    private mutating func startManager() async throws {
        try await world.begin(0)
        try world.tell(0, [.assigned([world.home(0).partition])])
        try world.rest(0)
    }

    private mutating func play(rounds: Int, hasViews: Bool = true, hasContact: Bool = false) throws
    {
        for _ in 0..<rounds {
            world.now = world.now + .milliseconds(60)
            for node in 0..<2 { world.say(0, .heartbeat(WorldFleet.heartbeat(node, 1))) }
            if hasViews {
                world.say(0, .report(WorldFleet.report(Self.voters, silent: hasContact ? nil : 2)))
            }
            guard world.managers[0] != nil else { continue }
            try world.tell(0, [])
            try world.rest(0)
        }
    }

    private func outOfContactSince() throws -> Timestamp {
        let group = world.managers[0]?.loop.evidence(of: 0).groups.values.first
        return try #require(group?.members[Self.voters[2].node]?.outOfContactSince)
    }

    @Test mutating func `each successor knows the whole absence, but reads only recent heartbeats`()
        async throws
    {
        let since = try outOfContactSince()
        for _ in 0..<3 {
            try await startManager()
            let readFrom = try #require(world.managers[0]?.since[world.home(0).partition] ?? nil)
            #expect(world.clock - readFrom < .seconds(1))
            #expect(try outOfContactSince() == since)
            try play(rounds: 30)
        }
    }

    enum Interruption: CaseIterable { case contact, missingViews, lostHeartbeats }

    @Test(arguments: Interruption.allCases)
    mutating func `a summary does not bridge what happened after it`(_ interruption: Interruption)
        async throws
    {
        world.managers[0] = nil
        let stopped = world.clock
        switch interruption {
        case .contact: try play(rounds: 1, hasContact: true)
        case .missingViews: try play(rounds: 4, hasViews: false)
        // This world gives a new manager only the heartbeats of the last four leases.
        case .lostHeartbeats: try play(rounds: 30)
        }
        try play(rounds: 1)
        try await startManager()
        #expect(try outOfContactSince() > stopped)
    }
}
