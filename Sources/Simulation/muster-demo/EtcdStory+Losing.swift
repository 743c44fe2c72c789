import MusterAgent
import MusterDemoCommand
import MusterFleet
import MusterModel
import MusterState

/// The parts in which machines are lost or removed.
extension EtcdStory {
    func returnInTime() async throws -> DemoEnd {
        let node = try followers()[0]
        servers.lose(node.text)
        try await wait("the removal of \(node) is scheduled") { $0.nodes[node]?.removal != nil }
        let due = state?.nodes[node]?.removal?.due ?? .zero
        try await Task.sleep(for: DemoPolicy.removalDelay / 4)
        say("the machine of \(node) returns")
        try servers.startServer(node.text)
        try servers.startAgent(node.text)
        try await wait("the removal of \(node) is cancelled") { state in
            state.nodes[node]?.liveness == .up && state.nodes[node]?.removal == nil
        }
        // The old deadline must pass without effect.
        try await Task.sleep(for: due + .seconds(2) - FleetService.now)
        guard voters.contains(node) else { throw StoryFailure("\(node) is gone") }
        try expectCommands([:])
        return DemoEnd(
            sentence: "\(node) is back, and its deadline passed without effect", look: node)
    }

    func lose() async throws -> DemoEnd {
        let node = try followers()[0]
        servers.lose(node.text)
        try await untilRemoved([node])
        try expectCommands([node: ["removeMember"]])
        return DemoEnd(
            sentence: "\(node) was down for \(try delay(of: node)) before it was removed",
            look: node)
    }

    func loseTwo() async throws -> DemoEnd {
        let nodes = [try leader(), try followers()[0]]
        for node in nodes { servers.lose(node.text) }
        try await untilRemoved(nodes)
        try expectCommands([nodes[0]: ["removeMember"], nodes[1]: ["removeMember"]])
        let delays = try nodes.map { "\($0) was down for \(try delay(of: $0))" }
        return DemoEnd(
            sentence: "both are removed, and \(voters.count) voters are left ("
                + delays.joined(separator: ", ") + " before)", look: nodes[0])
    }

    func removeLeader() async throws -> DemoEnd {
        let node = try leader()
        try await ask(.remove(node: node))
        try await untilRemoved([node])
        try expectCommands([node: ["removeMember", "stopMember"]])
        try await until("the server of \(node) has stopped") {
            servers.server(node.text).id == nil
        }
        return DemoEnd(
            sentence: "\(try leader()) leads, and \(node) is out and stopped", look: node)
    }

    func replace() async throws -> DemoEnd {
        let node = try followers()[0]
        let before = state?.nodes[node]?.identity.store
        servers.lose(node.text)
        // A new disk within one lease of the last heartbeat would be a conflict.
        try await wait("\(node) is down") { $0.nodes[node]?.liveness == .down }
        try servers.takeDisk(node.text)
        try servers.begin(node.text)
        try await untilItVotes(node, after: before)
        try expectCommands([node: ["removeMember"] + Self.joining])
        return DemoEnd(sentence: "\(node) votes again, as a new member of etcd", look: node)
    }

    // MARK: Common steps

    private func untilRemoved(_ nodes: [NodeID]) async throws {
        for node in nodes {
            try await wait("\(node) is removed", within: .seconds(120)) {
                $0.membership(of: node) == .removed
            }
            servers.giveUp(node.text)
        }
    }
}
