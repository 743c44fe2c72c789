import Foundation
import MusterFindings
import MusterModel
import MusterReleases
import MusterSQLite
import MusterViews
import Testing

@Suite(.timeLimit(.minutes(30))) struct IncidentTests {
    @Test(arguments: FindingCode.allCases)
    func `one fault has one finding, and its action ends it`(code: FindingCode) async throws {
        switch Incident.leading(to: code) {
        case .cluster(let beginning, let fault, let nodes, let words, let remedy):
            var scene = IncidentScene()
            var relevant: [FindingView] {
                scene.findings.filter { $0.cause.code == code || $0.severity != .notice }
            }
            try scene.play(["\(beginning)"])
            #expect(relevant.map(\.sentence) == [])

            let beforeFault = scene.world.now
            try scene.play(fault)
            // A silence begins with the last sign of life.
            let possible = (beforeFault - .seconds(5))...scene.world.now
            #expect(relevant.allSatisfy { $0.cause.since.map(possible.contains) ?? false })
            #expect(
                relevant.map(\.codeAndNodes) == [([code.rawValue] + nodes).joined(separator: " ")],
                "\(scene.text)")
            #expect((relevant.map(\.sentence).joined() + code.guide.action).contains(words))

            try scene.play(remedy + ["wait 1m"])
            #expect(relevant.map(\.sentence) == [])
        case .log(let fault, let words, let remedy):
            try await withHealthyLog { scene in
                try await fault(scene)
                let found = try await scene.findings()
                #expect(found.map(\.code) == [code.rawValue], "\(found.map(\.text))")
                #expect((found.map(\.text).joined() + code.guide.action).contains(words))

                try await remedy(scene)
                let left = try await scene.findings()
                #expect(left.map(\.text) == [])
            }
        }
    }

    @Test func `no manager and no agents are two findings`() async throws {
        try await withHealthyLog { scene in
            try await scene.play(["away; silence n1 n2 n3; wait 5m"])
            let found = try await scene.findings()
            #expect(found.map(\.code) == ["noManager", "nodesSilent"])
        }
    }

    @Test func `a lag that is older than the reports of a reader says so`() async throws {
        try await withHealthyLog { scene in
            for (wait, mayBeOlder) in [("20s", false), ("2m", true)] {
                try await scene.play(["lag n3 100000; wait \(wait)"])
                let found = try #require(await scene.findings().first)
                #expect(found.code == "voterUnhealthy" && found.since != nil)
                #expect(found.mayBeOlder == mayBeOlder)
            }
        }
    }

    @Test func `why says that a removed disk was a member again`() async throws {
        try await withHealthyLog { scene in
            try await scene.play(["up n4; wait 1m; request remove n4; wait 1m"])
            let byHand = "added again outside of Muster"
            #expect(try await !scene.run(["why", "n4"]).contains(byHand))
            try await scene.play([
                "request pause; hand add n4 g1; wait 30s; hand remove n4 g1; wait 30s"
            ])
            let why = try await scene.run(["why", "n4"])
            #expect(why.contains(byHand), "\(why)")
        }
    }

    private func withHealthyLog(_ body: (LogScene) async throws -> Void) async throws {
        try await TemporaryFolder.with { folder in
            let scene = try await LogScene(path: folder.path + "/muster.db")
            try await scene.play(["\(IncidentScene.threeVoters)"])
            let found = try await scene.findings()
            #expect(found.map(\.text) == [])
            try await body(scene)
            await scene.log.close()
        }
    }
}
