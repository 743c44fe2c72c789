import MusterClient
import MusterTesting
import Testing

@Suite(.timeLimit(.minutes(30)))
struct RaftStoreTests {
    /// One group, which replicates at once.
    private actor Group {
        var members = ["n1", "n2", "n3"].map { GroupReport.Peer($0) }
        var running: Set = ["n1", "n2", "n3"]
        var withData: Set = ["n1", "n2", "n3"]
        var leader = "n1"
        var term: UInt64 = 1
        var index: UInt64 = 10
        var calls: [String] = []

        func reports(of node: String) -> [GroupReport] {
            guard withData.contains(node) else { return [] }
            guard running.contains(node) else {
                return [GroupReport("g", .stopped, term: 0, applied: index)]
            }
            guard node == leader else {
                return [GroupReport("g", .follower, term: term, leader: leader, applied: index)]
            }
            let peers = members.map { peer in
                running.contains(peer.node)
                    ? .init(
                        peer.node, isVoter: peer.isVoter, store: peer.store, match: index,
                        contactAge: .zero) : peer
            }
            let view = GroupReport.View(
                isConfirmed: true, isChangePermitted: true, configurationIndex: index,
                configurationTerm: term, committed: index, members: peers)
            return [GroupReport("g", .leader, term: term, leader: node, applied: index, view: view)]
        }

        func perform(_ call: String, _ effect: @Sendable (isolated Group) -> Void) {
            calls.append(call)
            effect(self)
        }

        func change(_ change: MemberChange) throws {
            switch change {
            case .add(let new, let asVoter):
                perform("add \(new.address)") {
                    $0.members.append(.init(new.node, isVoter: asVoter, store: new.store))
                }
            case .promote(let member):
                perform("promote \(member.node)") {
                    $0.members[$0.members.count - 1].isVoter = true
                }
            case .remove(let member):
                perform("remove \(member.node)") { $0.members.removeAll { $0.node == member.node } }
            case .transferLeadership(let node):
                perform("transfer") { ($0.leader, $0.term) = (node, $0.term + 1) }
            case .demote: throw CommandRefusal("not supported", isRetryable: false)
            }
            index += 1
        }
    }

    private struct Store: RaftStore {
        let name: String
        let group: Group
        let capabilities = RaftCapabilities()
        let clusterID: String? = "7f3a"

        var hasData: Bool { get async { await group.withData.contains(name) } }
        func observe() async -> [GroupReport] { await group.reports(of: name) }
        func membersChanged(to membership: Membership) {}
        func change(_: String, _ change: MemberChange) async throws {
            try await group.change(change)
        }
        func copy(from source: CopySource) async {
            await group.perform("copy \(source.address)") { $0.withData.insert(name) }
        }
        func start(_ start: GroupStart) async {
            await group.perform("start \(name)") { $0.running.insert(name) }
        }
        func stop() async { await group.perform("stop \(name)") { $0.running.remove(name) } }
        func erase(keepingCopy: Bool) async {
            await group.perform("erase \(name)") { $0.withData.remove(name) }
        }
    }

    @Test
    func `a store joins with its data first, is removed, joins anew, and lets its leader leave`()
        async throws
    {
        var policy = PolicyChange(membership: .raft)
        policy.stabilization = .milliseconds(500)
        try await MemoryCluster.with(policy) { world in
            let group = Group()
            var nodes: [LocalNode] = []
            for name in ["n1", "n2", "n3", "n4"] {
                nodes.append(try await world.start(name, Store(name: name, group: group)))
            }
            try await eventually("the founders are in sync") {
                nodes.prefix(3).allSatisfy { $0.syncStatus == .synced }
            }
            _ = try await world.cluster.membership { $0.node("n4") != nil }
            #expect(nodes[3].syncStatus == .notStarted)

            let refusal = try await world.cluster.withStopPermit(
                of: "n2", named: "kernel", as: "ann", settling: .zero
            ) {
                await #expect(throws: Answer.Refusal.self) {
                    try await world.cluster.withStopPermit(
                        of: "n3", named: "disk", as: "bob", waitingUpTo: .zero
                    ) {}
                }
            }
            #expect(refusal?.code == "quorumAfter")

            let join = ["copy n1:4000", "start n4", "add n4:4000", "promote n4"]
            #expect(try await nodes[0].add("n4").outcome == .completed)
            try await eventually("n4 is in sync") { nodes[3].syncStatus == .synced }
            #expect(try await nodes[0].remove("n4").outcome == .completed)
            #expect(await group.calls == join + ["remove n4", "stop n4"])

            #expect(try await nodes[0].add("n4", waitingUpTo: .seconds(90)).outcome == .completed)
            #expect(await Array(group.calls.suffix(5)) == ["erase n4"] + join)
            try await nodes[0].leave()
            #expect(await group.calls.suffix(4) == ["transfer", "remove n1", "stop n1", "stop n1"])
        }
    }
}
