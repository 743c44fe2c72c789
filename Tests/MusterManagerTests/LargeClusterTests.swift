import Foundation
import MusterModel
import MusterState
import MusterWire
import Testing

/// Normal operation of clusters with so many groups that a decision cannot contain the evidence of
/// all of them.
@Suite struct LargeClusterTests {
    /// The number of nodes and groups of a cluster, and of voters in each group.
    struct Size: Sendable {
        let nodes: Int
        let groups: Int
        let voters: Int
    }

    private static let isLong = ProcessInfo.processInfo.environment["MUSTER_LONG"] == "1"
    private static let sizes =
        [Size(nodes: 15, groups: 100, voters: 15), Size(nodes: 6, groups: 60, voters: 3)]
        + (isLong
            ? [
                Size(nodes: 6, groups: 2000, voters: 3),
                Size(nodes: 100, groups: 5000, voters: 3),
            ] : [])

    @Test(arguments: sizes)
    func `dead, leaving and removed nodes go, and new nodes replace them`(_ size: Size) throws {
        var cluster = try LargeCluster(
            nodes: size.nodes, groups: size.groups, voters: size.voters)
        let (dead, leaving, unwanted) = (cluster.nodes[0], cluster.nodes[1], cluster.nodes[2])

        cluster.silent = [dead]
        #expect(try cluster.run { $0.nodes[dead]?.liveness == .suspect })
        #expect(try cluster.run { $0.nodes[dead]?.liveness == .down })
        #expect(try cluster.run { $0.membership(of: dead) == .removed && $0.changes.isEmpty })
        try join(&cluster)

        #expect(cluster.state.groups.contains { $0.value.leader == leaving })
        try cluster.leave(leaving)
        #expect(try cluster.run { $0.membership(of: leaving) == .removed && $0.changes.isEmpty })
        try join(&cluster)

        try cluster.ask(.remove(node: unwanted))
        #expect(cluster.state.requests.last?.outcome == .accepted)
        #expect(try cluster.run { $0.requests.last?.outcome == .completed })
        #expect(!cluster.state.isMember(unwanted))
        // A copy of all evidence would be much larger than the limit.
        #expect(cluster.recordBytes < JournalRecord.bytesMax / 4 * 3)
    }

    @Test func `no decision about a dead node has evidence of all its replicas`() throws {
        let count = Self.isLong ? 15_000 : 2500
        var cluster = try LargeCluster(nodes: 3, groups: count, voters: 3, isPlaced: true)
        let dead = cluster.nodes[0]
        cluster.silent = [dead]
        #expect(try cluster.run { $0.changes[dead]?.kind == .remove })
        #expect(cluster.state.nodes[dead]?.matches.count == count)
        #expect(cluster.groupsReadMost == 2048)
    }

    @Test func `a snapshot has long lists once, and restores them and the index`() throws {
        let state = try LargeCluster(nodes: 6, groups: 100, voters: 3).state
        let snapshot = Snapshot(
            journalOffset: Offset(9), headOffset: Offset(8), foldVersion: 1, state: state)
        let bytes = snapshot.json()
        let read = try JSONReader().read(bytes, .exact) { value throws(JSONReadError) in
            try Snapshot(reading: value)
        }
        #expect(read == snapshot && read.state.index.isKept)
        #expect(bytes.count < state.json().count * 2 / 3)
    }

    /// Starts a new node and expects that it becomes a voter in every group.
    private func join(_ cluster: inout LargeCluster) throws {
        let new = try cluster.join()
        let isIn = try cluster.run { state in
            state.changes.isEmpty && state.groups.keys.allSatisfy { state.isVoter(new, in: $0) }
        }
        #expect(isIn)
    }
}
