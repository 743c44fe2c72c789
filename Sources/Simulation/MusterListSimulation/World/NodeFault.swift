internal import MusterTesting

/// What can happen to the nodes of a service. A new case also needs a weight in `ListFault`.
enum NodeFault {
    case nodeStarts, nodeStops, nodeDies, nodeRestarts, diskLost, nodeLeaves, serviceStops
    case heartbeatsLost, falseNodeDown, eventRepeated

    /// - Returns: whom the fault concerns, in words.
    func apply(to service: SimulatedService, for duration: Duration, _ dice: inout SeededGenerator)
        -> String
    {
        var node = dice.pick(service.nodes.count)
        switch self {
        case .nodeStarts:
            let stopped = service.nodes.indices.filter { service.nodes[$0].process == nil }
            if stopped.isEmpty { return "nobody" }
            node = dice.one(of: stopped)
            service.start(node)
        case .nodeStops: service.stop(node, reportedAfter: .zero)
        case .nodeDies:
            let delay = service.plan.sendsHeartbeats ? nil : dice.time(0, 8000)
            service.stop(node, reportedAfter: delay)
        case .nodeRestarts, .diskLost:
            service.stop(node, reportedAfter: dice.time(0, 20_000))
            service.start(node, losingDisk: self == .diskLost)
        case .nodeLeaves: service.leave(node)
        case .heartbeatsLost: service.mute(node, for: duration)
        case .falseNodeDown: service.slander(node)
        case .serviceStops:
            for index in service.nodes.indices {
                service.stop(index, reportedAfter: dice.time(0, 2000))
            }
            return "all nodes"
        case .eventRepeated:
            service.repeatEvent()
            return "any node"
        }
        return service.nodes[node].name
    }
}
