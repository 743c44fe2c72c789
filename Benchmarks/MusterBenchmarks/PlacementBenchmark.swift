internal import MusterCore
internal import MusterModel
internal import MusterState

/// A cluster that places three replicas of each group, and loses a node.
package struct PlacementBenchmark {
    private var state: ClusterState
    private let nodes: [NodeID]
    private let groupCount: Int

    package init(nodeCount: Int = 100, groupCount: Int = 5000) {
        self.groupCount = groupCount
        nodes = (0..<nodeCount).map { NodeID(unchecked: "n\(1000 + $0)") }
        state = ClusterState(id: ClusterID(unchecked: "placed"), genesis: .zero)
        var policy = Policy()
        policy.replicas = 3
        evolve(.cluster(.policyConfigured(policy)))
        for (index, node) in nodes.enumerated() {
            evolve(
                .node(
                    .started(
                        NodeUp(
                            identity: identity(index),
                            boot: Identifier(high: 8, low: UInt64(index)),
                            role: .voter, blank: false, engine: nil, address: "\(node)",
                            zone: "z\(index % 3)", groupsVersion: 1, groups: []), replaced: nil)))
        }
        for index in 0..<groupCount {
            let seats = (0..<3).map { (index + $0 * 7) % nodeCount }.sorted()
            let group = GroupID(unchecked: "g\(10_000 + index)")
            evolve(.group(.leaderObserved(group, leader: nodes[seats[index % 3]], term: Term(3))))
            evolve(
                .group(
                    .configurationObserved(
                        group, version: ConfigurationVersion(term: Term(3), index: LogIndex(9)),
                        members: seats.map {
                            Member(node: nodes[$0], store: identity($0).store, role: .voter)
                        }, pending: false)))
        }
    }

    private func identity(_ index: Int) -> NodeIdentity {
        NodeIdentity(
            node: nodes[index], store: Identifier(high: 7, low: UInt64(index + 1)),
            start: Incarnation(1))
    }

    private mutating func evolve(_ events: Event...) { evolve(events) }

    private mutating func evolve(_ events: [Event]) {
        let decision = Decision(
            at: Timestamp(milliseconds: 1_000_000), cause: .timer(.placement), considered: [],
            evidence: nil, principal: nil, correlation: "", manager: SampleCluster.manager,
            events: events)
        state.evolve(decision, hash: .zero)
    }

    /// The removal of the first node begins.
    ///
    /// - Returns: how long it takes to decide on which nodes its replicas will be, and their number.
    package mutating func loseNode() -> (seconds: Double, moves: Int) {
        let lost = identity(0)
        evolve(
            .change(
                .started(
                    Change(
                        kind: .remove, node: lost.node, store: lost.store, reason: .silence,
                        principal: nil, requests: [], role: .voter, groups: .all, overrides: [],
                        began: state.at, correlation: ""), proofs: [])))
        var moves = 0
        let seconds = Stopwatch.seconds {
            while true {
                let input = Input(
                    cluster: state.id, source: .manager, content: .wake(.placement))
                let events = state.decide(input, evidence: Evidence(), at: state.at)
                if events.isEmpty { return }
                moves += events.count { if case .move = $0 { true } else { false } }
                evolve(events)
            }
        }
        return (seconds, moves)
    }
}
