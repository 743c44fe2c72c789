import MusterListSimulation
import MusterLog
import MusterModel
import MusterTesting
import Testing

/// Rule 10.6 in a list in which too many members go for a look at each of them after each event.
final class ManyDeparturesTests {
    private let stage: ListStage
    private var eventCount = 0
    private let delay = Duration.seconds(300)

    init() async throws {
        var options = ListStage.Options()
        (options.partitions, options.snapshotEvery) = (1, 1000)
        stage = ListStage(options)
        try await stage.startManager(1)
        stage.assign([0], to: 1)
        try stage.wait(.seconds(2))
        for node in 1...60 {
            try say("nodeUp", node...node)
            if node > 1 { try say("synced", node...node) }
        }
    }

    private func say(_ event: String, _ nodes: ClosedRange<Int>) throws {
        for node in nodes {
            eventCount += 1
            let fields: [String: ListInput.Value] =
                event == "nodeUp" ? ["blank": .flag(false)] : [:]
            let isReturn = stage.published("web").nodes["n\(node)"] != nil
            try stage.append(
                ListInput(
                    event: event, of: "n\(node)", in: "web", id: "\(eventCount)",
                    isReturn ? fields : [:]))
        }
        try stage.wait(.milliseconds(20))
    }

    private var memberCount: Int { stage.published("web").members.count }

    /// The nodes that have got a new record on `members` meanwhile.
    private func nodesChanged(by body: () throws -> Void) throws -> Set<String> {
        let known = stage.published("web").nodeRecords.count
        try body()
        return Set(stage.published("web").nodeRecords.dropFirst(known).map(\.node))
    }

    @Test func `a node that begins and ends an outage changes no other node`() throws {
        try say("nodeDown", 1...30)
        let changed = try nodesChanged {
            for _ in 1...5 {
                try say("nodeDown", 60...60)
                try say("nodeUp", 60...60)
            }
        }
        #expect(changed == ["n60"])
    }

    @Test func `without an outage, each member goes at its own deadline`() throws {
        try say("nodeDown", 1...20)
        try stage.wait(.seconds(100))
        try say("nodeDown", 21...25)
        try stage.wait(delay - .seconds(101))
        #expect(memberCount == 60)
        try stage.wait(.seconds(3))
        #expect(memberCount == 40)
        try stage.wait(.seconds(100))
        #expect(memberCount == 35)
    }

    @Test(arguments: [Duration.seconds(200), .seconds(400)])
    func `an outage keeps all members, and each gets its full delay after it`(length: Duration)
        throws
    {
        try say("nodeDown", 1...31)
        try stage.wait(length)
        #expect(memberCount == 60)
        try say("nodeUp", 31...31)
        try stage.wait(delay - .seconds(1))
        #expect(memberCount == 60)
        try stage.wait(delay)
        #expect(memberCount == 30)
    }

    @Test func `a member leaves at once while many others wait`() throws {
        try say("nodeDown", 1...20)
        try say("nodeLeaving", 60...60)
        #expect(memberCount == 59)
    }
}
