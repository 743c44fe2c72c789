import MusterAgent
import MusterModel
import MusterWire
import Testing

@Suite struct LinkWatchTests {
    private let own = NodeID(unchecked: "n2")
    private let other = NodeID(unchecked: "n3")

    /// What the watch reports after observations at 0 and 20 seconds, in which the other node is not reached.
    private func reports(editing edit: (inout MemberRecord) -> Void = { _ in }) -> [[NodeID]] {
        var (watch, members) = (LinkWatch(), MembersView())
        for node in [own, other] {
            var record = MemberRecord.zero
            (record.node, record.membership, record.liveness) = (node, .member, .up)
            edit(&record)
            _ = members.update(with: record)
        }
        return [0, 20].map {
            watch.problem(of: own, unreached: [other], among: members, now: .seconds($0))?.unreached
                ?? []
        }
    }

    @Test func `a link counts as broken when its failure has lasted`() {
        #expect(reports() == [[], [other]])
    }

    @Test func `a silent node or a stopped server is no broken link`() {
        #expect(reports { $0.liveness = .suspect } == [[], []])
        #expect(
            reports { $0.problems = [NodeProblem(untyped: .serverDown, "stopped")] } == [[], []])
    }

    @Test(arguments: [true, false])
    func `a contact ends the report at once only if the other server was away`(wasAway: Bool) {
        var (watch, members) = (LinkWatch(), MembersView())
        var problem = NodeProblem(untyped: .other, "its server cannot reach n3")
        problem.unreached = [other]
        let failures = wasAway ? [NodeProblem(untyped: .serverDown, "stopped")] : []
        for (node, problems) in [(own, [problem]), (other, failures)] {
            var record = MemberRecord.zero
            (record.node, record.membership, record.liveness) = (node, .member, .up)
            record.problems = problems
            _ = members.update(with: record)
        }
        let before = watch.problem(of: own, unreached: [other], among: members, now: .zero)
        let after = watch.problem(
            of: own, unreached: [], reached: [other], among: members, now: .seconds(1))
        #expect(before?.unreached == [other])
        #expect(after == nil)
        #expect(watch.returned == (wasAway ? [other] : []))
    }

    @Test func `a restart at either end does not withdraw the report`() {
        var problem = NodeProblem(untyped: .other, "its server cannot reach n3")
        problem.unreached = [other]
        #expect(reports { $0.problems = [problem] } == [[other], [other]])
        #expect(reports { ($0.problems, $0.liveness) = ([problem], .down) } == [[other], [other]])
    }
}
