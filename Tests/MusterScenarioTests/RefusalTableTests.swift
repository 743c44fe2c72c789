import MusterCore
import MusterModel
import MusterState
import Testing

/// The answers to each kind of request in situations in which most requests do not fit. The tests
/// compare the code and the complete sentence.
@Suite struct RefusalTableTests {
    /// The requests. `N` stands for the name of the node.
    private static let requests = [
        "add N", "remove N", "replace N", "replace n3 N", "promote N", "demote N",
        "transfer g1 N", "cancel N", "extend N 60s", "retry N", "hold N for=10m", "release N",
        "adopt N", "forget N",
    ]

    /// The situations, each with the node that the requests name.
    private static let situations: [(name: String, script: String, node: String)] = [
        ("a node that does not exist", calm, "n9"),
        ("a node that is being removed", calm + "\nholdup n1\nrequest remove n4\nwait 3s", "n4"),
        (
            "a node that is joining",
            "engine demote\ncluster n1 n2 n3 groups g1 g2\npolicy join=listed\nwait 45s\nup n4\n"
                + "holdup n4\nrequest add n4\nwait 3s", "n4"
        ),
        ("a node that is held", calm + "\nrequest hold n4 for=10m\nwait 3s", "n4"),
        ("a node that a person removed", calm + "\nrequest remove n4\nwait 10s", "n4"),
        (
            "a node with another cluster's data",
            "data own\nengine demote\ncluster n1 n2 n3 groups g1 g2\npolicy join=listed\nwait 45s\n"
                + "up n4 applied=5 data=other\nwait 3s", "n4"
        ),
        (
            "a cluster without a policy",
            "engine demote\ncluster n1 n2 n3 n4 groups g1 g2\nwait 45s",
            "n4"
        ),
        ("a cluster that does not exist", "", "n4"),
    ]

    private static let calm =
        "engine demote\ncluster n1 n2 n3 n4 groups g1 g2\npolicy join=listed\nwait 45s"

    /// The answer to a request in a situation.
    private static func answer(_ request: String, after script: String) throws -> String {
        var runner = ScriptRunner()
        _ = try runner.run(script)
        _ = try runner.run("request \(request) id=asked")
        let record = runner.world.state.requests.last { $0.id.text == "asked" }
        #expect(runner.world.problems == [] && !runner.world.output.contains { $0.hasPrefix("BR") })
        switch record?.outcome {
        case .rejected(let refusal): return "\(refusal.code.rawValue): \(refusal.sentence)"
        case .failed(let refusal): return "failed, \(refusal.code.rawValue): \(refusal.sentence)"
        case .accepted: return "accepted"
        case .completed: return "completed"
        case nil:
            let lack = runner.world.state.waitingRequest(RequestID(unchecked: "asked"))?.refusal
            return lack.map { "waits, \($0.code.rawValue): \($0.sentence)" } ?? "no answer"
        }
    }

    @Test
    func `every request on a node has the expected answer in each situation`()
        throws
    {
        var lines: [String] = []
        for situation in Self.situations {
            lines.append("== \(situation.name)")
            for request in Self.requests {
                let words = request.replacing("N", with: situation.node)
                lines.append("\(words): " + (try Self.answer(words, after: situation.script)))
            }
        }
        for (line, wanted) in zip(lines, Self.expected.split(separator: "\n")) {
            #expect(line == wanted)
        }
        #expect(lines.count == Self.expected.split(separator: "\n").count)
    }

    @Test func `a member cannot replace itself on its own disk`() throws {
        let answer = try Self.answer("replace n3 n3", after: Self.calm)
        #expect(answer == "alreadyMember: n3 is already a member")
    }

    private static let expected = """
        == a node that does not exist
        add n9: unknownNode: there is no node n9
        remove n9: unknownNode: there is no node n9
        replace n9: unknownNode: there is no node n9
        replace n3 n9: unknownNode: there is no node n9
        promote n9: unknownNode: there is no node n9
        demote n9: unknownNode: there is no node n9
        transfer g1 n9: unknownNode: there is no node n9
        cancel n9: unknownNode: there is no node n9
        extend n9 60s: unknownNode: there is no node n9
        retry n9: unknownNode: there is no node n9
        hold n9 for=10m: unknownNode: there is no node n9
        release n9: unknownNode: there is no node n9
        adopt n9: unknownNode: there is no node n9
        forget n9: unknownNode: there is no node n9
        == a node that is being removed
        add n4: busy: n4 is being removed (since 13:47:25 UTC, requested by ann)
        remove n4: accepted
        replace n4: busy: n4 is being removed (since 13:47:25 UTC, requested by ann)
        replace n3 n4: alreadyMember: n4 is already a member of g1
        promote n4: busy: n4 is being removed (since 13:47:25 UTC, requested by ann)
        demote n4: busy: n4 is being removed (since 13:47:25 UTC, requested by ann)
        transfer g1 n4: busy: n4 is being removed (since 13:47:25 UTC, requested by ann)
        cancel n4: tooLate: the change of n4 has gone too far to be cancelled
        extend n4 60s: busy: n4 is being removed (since 13:47:25 UTC, requested by ann)
        retry n4: notStalled: n4 has no stalled change
        hold n4 for=10m: completed
        release n4: notHeld: n4 is not held
        adopt n4: completed
        forget n4: notGone: n4 is a member; remove it first
        == a node that is joining
        add n4: accepted
        remove n4: accepted
        replace n4: busy: n4 is joining (since 13:47:25 UTC, requested by ann)
        replace n3 n4: accepted
        promote n4: notMember: n4 is not a member
        demote n4: notMember: n4 is not a member
        transfer g1 n4: notMember: n4 is not a member
        cancel n4: completed
        extend n4 60s: busy: n4 is joining (since 13:47:25 UTC, requested by ann)
        retry n4: notStalled: n4 has no stalled change
        hold n4 for=10m: completed
        release n4: notHeld: n4 is not held
        adopt n4: notMember: n4 is not a member
        forget n4: notGone: n4 is up; only a node that is down can be forgotten
        == a node that is held
        add n4: held: n4 is held until 13:57:25 UTC
        remove n4: held: n4 is held until 13:57:25 UTC
        replace n4: held: n4 is held until 13:57:25 UTC
        replace n3 n4: alreadyMember: n4 is already a member of g1
        promote n4: held: n4 is held until 13:57:25 UTC
        demote n4: held: n4 is held until 13:57:25 UTC
        transfer g1 n4: held: n4 is held until 13:57:25 UTC
        cancel n4: held: n4 is held until 13:57:25 UTC
        extend n4 60s: held: n4 is held until 13:57:25 UTC
        retry n4: held: n4 is held until 13:57:25 UTC
        hold n4 for=10m: completed
        release n4: completed
        adopt n4: held: n4 is held until 13:57:25 UTC
        forget n4: held: n4 is held until 13:57:25 UTC
        == a node that a person removed
        add n4: accepted
        remove n4: notMember: n4 is not a member
        replace n4: notMember: n4 is not a member
        replace n3 n4: tombstoned: the disk of n4 was removed from the cluster (request); it returns only by request
        promote n4: notMember: n4 is not a member
        demote n4: notMember: n4 is not a member
        transfer g1 n4: notMember: n4 is not a member
        cancel n4: nothingToCancel: no change of n4 is planned or in progress
        extend n4 60s: nothingToCancel: no change of n4 is planned or in progress
        retry n4: notStalled: n4 has no stalled change
        hold n4 for=10m: completed
        release n4: notHeld: n4 is not held
        adopt n4: notMember: n4 is not a member
        forget n4: notGone: n4 is up; only a node that is down can be forgotten
        == a node with another cluster's data
        add n4: foreign: n4 contains data of another cluster (other, epoch 2)
        remove n4: notMember: n4 is not a member
        replace n4: notMember: n4 is not a member
        replace n3 n4: foreign: n4 contains data of another cluster (other, epoch 2)
        promote n4: notMember: n4 is not a member
        demote n4: notMember: n4 is not a member
        transfer g1 n4: notMember: n4 is not a member
        cancel n4: nothingToCancel: no change of n4 is planned or in progress
        extend n4 60s: nothingToCancel: no change of n4 is planned or in progress
        retry n4: notStalled: n4 has no stalled change
        hold n4 for=10m: completed
        release n4: notHeld: n4 is not held
        adopt n4: notMember: n4 is not a member
        forget n4: notGone: n4 is up; only a node that is down can be forgotten
        == a cluster without a policy
        add n4: standalone: the cluster has no policy
        remove n4: standalone: the cluster has no policy
        replace n4: standalone: the cluster has no policy
        replace n3 n4: standalone: the cluster has no policy
        promote n4: standalone: the cluster has no policy
        demote n4: standalone: the cluster has no policy
        transfer g1 n4: standalone: the cluster has no policy
        cancel n4: nothingToCancel: no change of n4 is planned or in progress
        extend n4 60s: nothingToCancel: no change of n4 is planned or in progress
        retry n4: notStalled: n4 has no stalled change
        hold n4 for=10m: standalone: the cluster has no policy
        release n4: notHeld: n4 is not held
        adopt n4: standalone: the cluster has no policy
        forget n4: notGone: n4 is a member; remove it first
        == a cluster that does not exist
        add n4: standalone: the cluster has no policy
        remove n4: standalone: the cluster has no policy
        replace n4: standalone: the cluster has no policy
        replace n3 n4: standalone: the cluster has no policy
        promote n4: standalone: the cluster has no policy
        demote n4: standalone: the cluster has no policy
        transfer g1 n4: unknownGroup: there is no group g1
        cancel n4: unknownNode: there is no node n4
        extend n4 60s: unknownNode: there is no node n4
        retry n4: unknownNode: there is no node n4
        hold n4 for=10m: standalone: the cluster has no policy
        release n4: unknownNode: there is no node n4
        adopt n4: standalone: the cluster has no policy
        forget n4: unknownNode: there is no node n4
        """

    /// The removal of n5 waits for an approval.
    private static let proposed =
        "cluster n1 n2 n3 n4 n5 groups g1\npolicy join=listed removal=propose\nwait 10s\n"
        + "silence n5\nwait 360s"

    /// The requests, each with the script before it and the expected answer.
    private static let others: [(request: String, script: String, answer: String)] = [
        (
            "add n1 groups=g1,g9", calm,
            "unknownGroup: there is no group g9"
        ),
        (
            "transfer g9 n2", calm,
            "unknownGroup: there is no group g9"
        ),
        (
            "transfer g9 n2", calm + "\nrequest hold n2",
            "unknownGroup: there is no group g9"
        ),
        (
            "add n1 groups=g9", "",
            "standalone: the cluster has no policy"
        ),
        (
            "promote n4 version=7", calm,
            "changed: the membership has version 5, but the request is for version 7"
        ),
        (
            "resume", calm,
            "notHeld: automation is not paused"
        ),
        (
            "pause for=25h", calm,
            "outOfRange: a hold or a pause can last from 1 ms to 24 h, not 25 h"
        ),
        (
            "hold n4 for=0s", calm,
            "outOfRange: a hold or a pause can last from 1 ms to 24 h, not 0 ms"
        ),
        (
            "hold n3", calm + "\nrequest hold n4\nsilence n2\nwait 30s",
            "quorumAfter: if n3 is held, only 1 of 4 voters of g1 count as healthy (n1), but 3 are needed"
        ),
        (
            "approve 4711", calm,
            "noProposal: there is no proposal 4711 to approve"
        ),
        (
            "adopt", "",
            "standalone: the cluster has no policy"
        ),
        (
            "adopt n9", calm,
            "unknownNode: there is no node n9"
        ),
        (
            "retry n4", calm,
            "notStalled: n4 has no stalled change"
        ),
        (
            "remove n4", calm + "\nholdup n1\nrequest remove n3",
            "waits, changeInFlight: another change of g1 is in progress (removeMember n3, 0 ms)"
        ),
        (
            "remove n3", calm + "\nholdup n1\nrequest remove n4\nwait 1s",
            "waits, changeInFlight: another change of g1 is in progress (removeMember n4, 1 s)"
        ),
        (
            "demote n3", calm + "\nholdup n1\nrequest remove n4\nwait 1s",
            "waits, changeInFlight: another change of g1 is in progress (removeMember n4, 1 s)"
        ),
        (
            "remove n4", calm + "\nholdup n1\nrequest remove n4 id=first",
            "accepted"
        ),
        (
            "cancel n4", calm + "\nholdup n1\nrequest remove n4",
            "tooLate: the change of n4 has gone too far to be cancelled"
        ),
        (
            "cancel n4", calm + "\nrequest remove n4\nwait 10s",
            "nothingToCancel: no change of n4 is planned or in progress"
        ),
        (
            "remove n2 version=4", calm + "\nrequest remove n4\nwait 10s",
            "changed: the membership has version 9, but the request is for version 4"
        ),
        (
            "remove n1", "cluster n1 groups g1\npolicy join=listed\nwait 5s",
            "lastVoter: n1 is the last voter of g1"
        ),
        (
            "approve past", proposed + "\nreturn n5\nwait 10s",
            "noProposal: there is no proposal 10 to approve: n5 is in contact again"
        ),
        (
            "approve past", proposed + "\nrequest hold n5 for=10m",
            "noProposal: there is no proposal 10 to approve: n5 is held until 14:02:50 UTC"
        ),
        (
            "approve past", proposed + "\nlag n3 9000\nlag n4 9000\nwait 5s",
            "noProposal: there is no proposal 10 to approve: Muster can count on 2 of 5 voters of g1 (n1 n2), but every change needs 3"
        ),
        (
            "approve first", proposed + "\nviews none\nwait 8s",
            "waits, stale: no leader of g1 has reported for 8 s (limit 5 s)"
        ),
    ]

    @Test func `other requests have the expected answer in their situation`() throws {
        for (request, script, wanted) in Self.others {
            let answer = try Self.answer(request, after: script)
            #expect(answer == wanted, "\(request)")
        }
    }
}
