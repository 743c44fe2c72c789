package import MusterModel
internal import MusterWire

/// Which running members can the node's server not reach? (Membership rule 4.14.)
///
/// A server that is stopped or dead cannot be reached either, and that is no fault of the network. So a
/// link counts as broken only if the other node still works some time after the link has failed.
///
/// The report of a broken link outlasts a short contact, because the link may flap. If the other server
/// was away, however, that explains the failure, and the first contact ends the report.
package struct LinkWatch: Sendable {
    /// The members that the last observation has reached after their servers were away.
    package private(set) var returned: [NodeID] = []
    private var failedSince = SortedMap<NodeID, Duration>()
    /// The members whose servers were away, and that have not returned yet.
    private var absent: [NodeID] = []

    /// Longer than the default lease, after which the manager suspects a dead node.
    static let failureAgeMin: Duration = .seconds(12)
    /// So many names fit into a report. A server that misses more members is cut off from its leaders too.
    private static let membersMax = 64

    package init() {}

    /// Notes an observation, and returns the problem if links are broken.
    ///
    /// - Parameter reached: as `NodeObservation` has it.
    package mutating func problem(
        of node: NodeID, unreached: [NodeID], reached: [NodeID] = [], among members: MembersView,
        now: Duration
    ) -> NodeProblem? {
        noteReturns(unreached: unreached, reached: reached, among: members)
        let earlier = failedSince
        failedSince = SortedMap()
        guard let own = members[node], own.membership == .member else { return nil }
        for other in unreached
        where other != node && members[other].map(Self.hasWorkingServer) == true {
            failedSince[other] = earlier[other] ?? now
        }
        // A restart at either end does not mend a link, and nothing can show its repair while the other
        // server is away.
        let stillBroken = own.problems.flatMap(\.unreached).filter { other in
            guard let record = members[other], record.membership == .member else { return false }
            if returned.contains(other) { return false }
            return unreached.contains(other) || !Self.hasWorkingServer(record)
        }
        let lasting = failedSince.filter { now - $0.value >= Self.failureAgeMin }.map(\.key)
        let broken = Set(lasting + stillBroken).sorted().prefix(Self.membersMax)
        if broken.isEmpty { return nil }
        var problem = NodeProblem(
            .other, kind: "linkBroken",
            "its server cannot reach " + broken.map(\.text).joined(separator: " "),
            advice: "check the network, the firewalls and the host names between them")
        problem.unreached = Array(broken)
        return problem
    }

    private mutating func noteReturns(
        unreached: [NodeID], reached: [NodeID], among members: MembersView
    ) {
        let away = (unreached + reached).filter {
            absent.contains($0) || members[$0].map(Self.hasWorkingServer) != true
        }
        // A silent agent does not show that its server was away.
        returned = away.filter { reached.contains($0) && members[$0]?.liveness == .up }
        absent = away.filter { !returned.contains($0) }
    }

    private static func hasWorkingServer(_ record: MemberRecord) -> Bool {
        record.isActive && !record.isStopping
            && !record.problems.contains(where: \.code.meansServerFailure)
    }
}
