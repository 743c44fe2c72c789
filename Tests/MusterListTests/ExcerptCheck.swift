import MusterCommandLine
import MusterJournal
import MusterModel
import MusterTesting
import MusterViews
import Testing

/// Commands read only some nodes of a list. After each decision of a journal, this checks that they show what
/// they would show with all nodes.
enum ExcerptCheck {
    static func check(_ log: SimulatedLog) async throws {
        var before: (decision: AnyDecision, whole: ClusterState, excerpt: ClusterState)?
        var loader = ProjectionLoader()
        loader.usesSnapshots = false
        loader.beforeApplying = { cluster, decision, _ in
            before = (decision, cluster.described, cluster.excerpt(for: decision))
        }
        loader.onAccepted = { entry, cluster in
            let (before, whole) = (try #require(before), cluster.described)
            let place: Comment = "decision \(entry.sequence) of \(entry.cluster)"
            #expect(
                changes(before.excerpt, cluster.excerpt(for: before.decision))
                    == changes(before.whole, whole), place)
            for overview in [cluster.overview, whole.overview] {
                #expect(findings(overview) == findings(whole), place)
                #expect(work(overview) == work(whole), place)
            }
        }
        _ = try await loader.load(log.memoryLog())
    }

    private static func changes(_ before: ClusterState, _ after: ClusterState) -> ResultValue? {
        StateChange.all(from: before, to: after, isBrief: true).resultValue
    }

    private static func findings(_ state: ClusterState) -> ResultValue? {
        ClusterProblems(examining: state, Evidence(), now: state.at, isAlone: true).findings
            .resultValue
    }

    private static func work(_ state: ClusterState) -> [ResultValue?] {
        let snapshot = ClusterSnapshot(state, Evidence())
        return [RemovalView.all(snapshot).resultValue, CurrentChangeView.all(snapshot).resultValue]
    }
}
