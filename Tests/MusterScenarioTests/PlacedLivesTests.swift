import MusterCore
import MusterModel
import MusterState
import MusterTesting
import MusterViews
import Testing

/// Clusters that place replicas live through random deaths, returns, lost disks, new nodes, drains and
/// changes by hand. Whatever happens, every group ends as wanted. No change takes a majority away, or a
/// living voter before its successor has come.
@Suite struct PlacedLivesTests {
    private static let engines = [
        "engine", "engine startsAfterAdd addNeedsAllVoters", "engine learners0",
    ]

    @Test(arguments: engines)
    func `every group ends with its replicas`(_ engine: String) throws {
        for seed in 1...6 {
            var life = PlacedLife(seed: UInt64(seed))
            try life.live(on: engine)
            #expect(life.mistakes == [], "\(engine), seed \(seed):\n\(life.story.suffix(60))")
        }
    }
}

private struct PlacedLife {
    private var runner = ScriptRunner()
    private var random: SeededGenerator
    private var away: [String] = []
    private var drained: [String] = []
    private var count = 5
    var story: [Substring] = []

    init(seed: UInt64) { random = SeededGenerator(seed: seed) }

    mutating func live(on engine: String) throws {
        try run(
            """
            \(engine)
            zone a n1 n4
            zone b n2 n5
            cluster n1 n2 n3 n4 n5
            found g1 n1 n2 n3
            found g2 n2 n3 n4
            found g3 n4
            policy join=open replicas=3
            wait 20s
            """)
        for _ in 0..<10 {
            try disturb()
            try run("wait \(10 + random.next() % 400)s")
        }
        for node in away { try run("return \(node)") }
        for node in drained { try run("request release \(node)") }
        // A damped node gets no replicas for up to half an hour.
        try run("wait 2400s")
    }

    private mutating func run(_ script: String) throws {
        story += (script + "\n----").split(separator: "\n")
        story += try runner.run(script + "\n----").split(separator: "\n")
    }

    private mutating func disturb() throws {
        let node = "n\(1 + Int(random.next() % UInt64(count)))"
        switch random.next() % 7 {
        case 0 where away.isEmpty, 1 where away.isEmpty:
            away.append(node)
            try run("silence \(node)")
        case 2:
            for node in away { try run("return \(node)") }
            away = []
        case 3 where count < 8:
            count += 1
            try run("up n\(count)")
        case 4 where drained.isEmpty && !away.contains(node):
            drained.append(node)
            try run("request drain \(node)")
        // A group of two voters cannot lose a disk.
        case 5
        where away.isEmpty && runner.world.state.groups.values.allSatisfy { $0.voters.count > 2 }:
            try run("silence \(node)\nwait 45s\nwipe \(node)")
        case 6
        where away.isEmpty
            && runner.world.groups[GroupID(unchecked: "g2")]?.members[NodeID(unchecked: node)]
                == nil:
            try run("hand learn \(node) g2")
        default:
            for node in drained { try run("request release \(node)") }
            drained = []
        }
    }

    var mistakes: [String] {
        let state = runner.world.state
        var found = runner.world.problems + state.checkInvariants()
        if runner.world.resized.isEmpty { found.append("no group was changed") }
        for (command, before, after) in runner.world.resized {
            let what = "\(command.action.name) \(command.node) makes \(after) of \(before)"
            if before.living * 2 > before.voters && after.living * 2 <= after.voters {
                found.append(what)
            }
            if before.living == before.voters && after.living < min(3, before.living) {
                found.append(what)
            }
        }
        found += PlacementSurvey(state, at: runner.world.now).problems.map(\.sentence)
            .filter { !$0.contains("no other zone") }
        let able = state.nodes.values.count { $0.liveness == .up && $0.isAdmitted }
        for (group, known) in state.groups {
            if let move = known.move { found.append("\(group) still moves: \(move)") }
            let members = known.configuration?.members ?? []
            if known.voters.count != min(3, able) || members.count != known.voters.count {
                found.append("\(group) has \(members.map { "\($0.node) \($0.role)" })")
            }
            for member in members where state.nodes[member.node]?.identity.store != member.store {
                found.append("\(member.node) has lost its replica of \(group)")
            }
        }
        return found
    }
}
