import MusterModel

// Rule 8.8. The agent reports regularly, and a manager records what has changed much.

extension AgentLoop {
    /// So many observations are between two reports: a minute by default.
    private static let observationsPerReport = 30
    /// So many sizes fit into an input, whatever their names are.
    private static let sizesMax = 100

    /// Reports the space of the disk, and the sizes of the groups that the node leads.
    mutating func publishSpace(_ observation: NodeObservation) {
        guard now >= spaceDue, observation.space != nil || !observation.sizes.isEmpty else {
            return
        }
        spaceDue = now + settings.observationInterval * Self.observationsPerReport
        outbox.removeAll { $0.meaning == .space && $0.token == nil }
        let led = Set(observation.groups.filter { $0.state == .leader }.map(\.group))
        var rest = observation.sizes.filter { led.contains($0.group) }[...]
        var report = GroupsReport(observer: identity, groups: [])
        report.space = observation.space
        repeat {
            report.sizes = Array(rest.prefix(Self.sizesMax))
            rest = rest.dropFirst(Self.sizesMax)
            post(.groupObserved(report), .space)
            report.space = nil
        } while !rest.isEmpty
    }
}
