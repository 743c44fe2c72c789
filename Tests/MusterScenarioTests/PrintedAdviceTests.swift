import Foundation
import MusterCore
import MusterModel
import MusterReleases
import MusterState
import MusterTools
import MusterViews
import Testing

/// Follows every command that the program prints in the situations of the scenario scripts.
@Suite(.enabled(if: Sweeps.areWanted), .timeLimit(.minutes(30)))
struct PrintedAdviceTests {
    @Test func `each request that Muster advises is accepted where it is printed, and helps`()
        async throws
    {
        let (verbs, wrong) = try await TemporaryFolder.with { folder in
            var typed = try await TypedCommands(in: folder)
            return try await Self.follow(by: &typed)
        }
        #expect(wrong == [])
        let wanted = [
            "add", "adopt", "cancel", "configure", "drain", "hold", "release", "remove", "replace",
            "resume", "retry",
        ]
        #expect(verbs.isSuperset(of: wanted), "\(verbs)")
    }

    /// Returns the verbs of the advised requests, and the advice that does not help.
    private static func follow(
        by typed: inout TypedCommands
    ) async throws -> (verbs: Set<String>, wrong: Set<String>) {
        var seen: Set<[String]> = []
        var verbs: Set<String> = []
        var wrong: Set<String> = []
        for name in ScenarioTests.names {
            var runner = ScriptRunner()
            for block in try ScenarioTests.script(name).components(separatedBy: "\n\n") {
                _ = try runner.run(block)
                let world = runner.world
                // One example of each situation is enough.
                guard seen.insert(situation(world)).inserted else { continue }
                for text in texts(in: world) {
                    for line in text.commands {
                        do {
                            var before: [Request] = []
                            if let first = line.before {
                                before = try await typed.requests(of: first)
                            }
                            for request in try await typed.requests(of: line.command) {
                                verbs.insert("\(request.action)".prefix { $0 != "(" }.description)
                                let problem = text.problem(
                                    following: request, after: before, line)
                                if let problem {
                                    wrong.insert("\(name): \(text.text)\n  \(problem)")
                                }
                            }
                        } catch {
                            wrong.insert("\(name): \(line.command): \(error)")
                        }
                    }
                }
            }
        }
        return (verbs, wrong)
    }

    /// What determines the advice, without numbers and times.
    private static func situation(_ world: ScriptWorld) -> [String] {
        let state = world.state
        let ofNodes = state.nodes.flatMap { _, known -> [String] in
            let codes = [
                known.refused?.code, known.removal?.blocked?.code, known.conflict?.code,
                known.strays.isEmpty ? nil : .stray,
            ]
            return codes.compactMap { $0.map { "\($0)" } } + known.problems.map { "\($0.code)" }
                + [known.hold.map { _ in "held" }, known.drained.map { _ in "drained" }]
                .compactMap { $0 } + ["\(known.liveness)"]
        }
        let ofChanges = state.changes.map { _, change -> String in
            if case .stalled(let refusal, _) = change.phase { return "stalled \(refusal.code)" }
            return "\(change.kind)"
        }
        let ofCluster = [
            state.policy == nil ? "standalone" : nil, state.pause.map { _ in "paused" },
            state.refusalIfTooManyAreSilent.map { "\($0.code)" },
            state.refusalIfRemovalsAreSuspended.map { "\($0.code)" },
            state.isPlaced ? "placed" : nil, state.proposals.isEmpty ? nil : "proposals",
        ]
        return Set(ofNodes + ofChanges + ofCluster.compactMap { $0 }).sorted()
    }

    // MARK: Texts

    private static func texts(in world: ScriptWorld) -> [PrintedText] {
        let state = world.state
        let stops = state.nodes.keys.compactMap {
            AnnouncedStop.advice($0, state, world.evidence, at: world.now)
        }
        return PrintedText.lasting(in: world) + stops.map { PrintedText($0, in: world) }
            + answers(in: world)
    }

    /// The results of all kinds of requests.
    private static func answers(in world: ScriptWorld) -> [PrintedText] {
        let nodes = world.state.allNodes + [NodeID(unchecked: "unknown")]
        let ofNodes = nodes.flatMap { node -> [Request.Action] in
            [
                .add(node: node, role: .voter, groups: .all, wipe: nil), .remove(node: node),
                .replace(node: node, with: nil), .promote(node: node), .demote(node: node),
                .cancel(node: node), .extend(node: node, by: .seconds(60)), .retry(node: node),
                .hold(node: node, lasting: .seconds(60)), .release(node: node), .drain(node: node),
                .adopt(node: node), .forget(node: node),
            ] + world.state.groups.keys.prefix(1).map { .transfer(group: $0, to: node) }
        }
        let others: [Request.Action] = [
            .configure(PolicyPatch()), .adopt(node: nil), .pause(lasting: .seconds(60)), .resume,
        ]
        return (ofNodes + others).flatMap { PrintedText.answer(to: $0, in: world) }
    }
}
