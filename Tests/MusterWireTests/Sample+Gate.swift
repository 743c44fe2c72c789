import MusterModel

// The old form of a permit.
extension Sample {
    static let startedHeartbeat: Heartbeat = {
        var heartbeat = Heartbeat(identity: identity, boot: store(99), copies: [])
        heartbeat.serverStart = 1_700_000_000_000
        return heartbeat
    }()

    static let gateEvents: [Event] = [
        .node(.stopAllowed(n3, serverStart: 7, grant: nil)), .node(.wentAway(n3)),
        .node(.released(n3, why: .back)), .node(.released(n3, why: .diskLost)),
    ]

    static func gateDecision(_ cause: Decision.Cause) -> Decision {
        var made = decision(cause, gateEvents, full: true)
        made.evidence?.nodes.updateAll { $0.serverStart = 7 }
        return made
    }

    static let gateState: ClusterState = {
        var state = ClusterState(id: cluster, genesis: hash(1))
        var node = NodeState(upLeast, at: time(1))
        (node.identity.node, node.ordinaryHolds[nil], node.blank) = (n1, interval, true)
        node.plannedStop = PlannedStop(identity: node.identity, serverStart: 7)
        node.plannedStop?.awaySince = time(2)
        state.nodes[n1] = node
        return state
    }()
}
