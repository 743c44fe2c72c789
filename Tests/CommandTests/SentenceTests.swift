import MusterModel
import MusterViews
import Testing

/// The sentences that explain refusals.
@Suite struct SentenceTests {
    private let nodes = ["n3", "n1"].map(NodeID.init(unchecked:))
    private let group = GroupID(unchecked: "g1")

    @Test func `every refusal code has its own sentence, which contains details`() {
        // These sentences are complete without details.
        let plain: [Refusal.Code] = [.standalone, .duplicate, .backlog, .outage, .restored]
        var seen: Set<String> = []
        for code in Refusal.Code.allCases {
            let refusal = Refusal(
                code, group: group, nodes: nodes, numbers: [11, 22, 33, 44], text: "a text")
            let sentence = refusal.sentence
            #expect(seen.insert(sentence).inserted, "\(code): \(sentence)")
            #expect(!sentence.hasSuffix(".") && sentence.count > 5, "\(code): \(sentence)")
            #expect(!sentence.contains("the node "), "\(code) does not name the node: \(sentence)")
            let hasDetails = sentence.contains(/\b(n1|n3|g1|11|22|a text)\b/)
            #expect(hasDetails != plain.contains(code), "\(code): \(sentence)")
        }
    }

    @Test func `an advised command names each risked group once`() {
        let command = CommandText(.remove(node: nodes[0]), riskedGroups: ["b", "a", "b"], of: nil)
        #expect("\(command)".contains("--risk-group=b --risk-group=a --reason"))
    }

    /// Journals of other versions may contain fewer details.
    @Test func `a refusal without any details still has a sentence`() {
        for code in Refusal.Code.allCases where code != .invalidPolicy {
            #expect(Refusal(code).sentence.count > 5, "\(code)")
        }
    }

    private func expect(
        _ refusal: Refusal, _ sentence: String, _ place: SourceLocation = #_sourceLocation
    ) {
        #expect(refusal.sentence == sentence, sourceLocation: place)
    }

    @Test func `refusals for a slot name the limit, and the nodes that have the slots or wait`() {
        expect(
            Refusal(.learnerSlot, group: group, nodes: nodes, numbers: [2]),
            "g1 allows 2 learners; taken by n3 n1")
        expect(
            Refusal(.learnerSlot, group: group, nodes: nodes, numbers: [1], text: "queue"),
            "g1 allows 1 learner, and n3 is next")
        expect(
            Refusal(.learnerSlot, group: group, numbers: [1], text: "readonly"),
            "g1 allows 1 learner, and a readonly node cannot take the last place")
        expect(
            Refusal(.syncSlot, group: group, nodes: nodes + nodes, numbers: [2]),
            "the cluster allows 2 copies at a time; in progress: n3 n1")
        expect(
            Refusal(.syncSlot, group: group, nodes: [nodes[0]], numbers: [1], text: "n1"),
            "n1 provides only 1 copy at a time; in progress: n3")
    }

    @Test func `sentences show the end of a hold or a pause, and the remedy for a changed disk`() {
        // 14:30 UTC on some day.
        let until: Int64 = 20_000 * 86_400_000 + 52_200_000
        expect(
            Refusal(.held, nodes: nodes, numbers: [until]), "n3 is held until 14:30:00 UTC")
        expect(
            Refusal(.paused, numbers: [until + 5000]),
            "automation is paused until 14:30:05 UTC")
        expect(
            Refusal(.noTransferTarget, group: group, nodes: nodes, numbers: [-until]),
            "n3 leads g1, and no other voter can take over the leadership: n1 is held until "
                + "14:30:00 UTC")
        expect(
            Refusal(.storeChanged, nodes: nodes),
            "n3 came back with another disk; without its old data it could vote twice, so it must "
                + "be replaced")
        expect(
            Refusal(.storeChanged, nodes: nodes, text: "data"),
            "n3 came back with another disk that contains data; only an empty disk can replace "
                + "the old one")
        for edge in [Int64.min, .max] {
            let refusals = Refusal.Code.allCases.filter { $0 != .invalidPolicy }.map {
                Refusal($0, group: group, nodes: nodes, numbers: [edge, edge])
            }
            #expect(refusals.allSatisfy { !$0.sentence.isEmpty })
        }
    }

    @Test func `the sentences are equal to those of the specification`() {
        expect(
            Refusal(.quorumNow, group: group, nodes: [nodes[1]], numbers: [1, 3, 2]),
            "Muster can count on 1 of 3 voters of g1 (n1), but every change needs 2")
        expect(
            Refusal(.stale, group: group, numbers: [14_000, 5000]),
            "no leader of g1 has reported for 14 s (limit 5 s)")
        expect(
            Refusal(.stillInContact, group: group, nodes: nodes, numbers: [360_000, 200]),
            "the agent of n3 is silent for 6 m, but n1, the leader of g1, reached n3 200 ms ago: "
                + "only the agent is down")
        expect(
            Refusal(
                .notCaughtUp, group: group, nodes: nodes, numbers: [88_120, 91_007, 0, 10_000]),
            "n3 has not kept up with g1 for long enough (0 ms of 10 s); it has entry 88120, "
                + "and entry 91007 is committed")
        expect(
            Refusal(.expired, numbers: [10_800_000, 60_000]),
            "the request was sent 3 h ago and was valid for 1 m")
        expect(
            Refusal(.changed, numbers: [19, 18]),
            "the membership has version 19, but the request is for version 18")
        expect(
            Refusal(.floor, group: group, nodes: nodes, numbers: [2, 3]),
            "without n3, g1 has 2 voters, but it must keep 3")
        expect(
            Refusal(.floor, group: group, nodes: nodes, numbers: [1, 2]),
            "without n3, g1 has 1 voter, but it must keep 2")
    }
}
