import MusterDemoCommand
import MusterFleet
import MusterLog
import MusterModel
import MusterState
import MusterViews

/// The story of `muster demo kafka`.
struct KafkaStory: OneGroupStory {
    static let cluster = ClusterID(unchecked: "kafka")
    static let group = GroupID(unchecked: "controllers")
    let observer: StoryObserver
    let servers: KafkaServers
    let writer: any DemoWriter
    /// The first controllers, which run before the log exists.
    let founders: [NodeID]

    func play(_ part: KafkaPart) async throws -> DemoEnd {
        switch part {
        case .form: try await form()
        case .join: try await join()
        case .lose: try await lose()
        case .leader: try await removeLeader()
        case .replace: try await replace()
        }
    }

    // MARK: The parts

    /// The commands by which a new controller joins.
    private static let joining = ["startMember", "addMember", "promoteMember"]

    private func form() async throws -> DemoEnd {
        for node in founders { try servers.startAgent(node) }
        try await wait("three voters") { state in
            state.groups[Self.group]?.voters.count == 3
                && founders.allSatisfy { state.membership(of: $0) == .member }
        }
        try await ask(.configure(DemoPolicy.patch))
        try expectCommands([:])
        return DemoEnd(sentence: "three voters, and no command", look: founders[0])
    }

    private func join() async throws -> DemoEnd {
        let node = try await add()
        try expectCommands([node: Self.joining])
        return DemoEnd(sentence: "\(node) votes", look: node)
    }

    private func lose() async throws -> DemoEnd {
        let node = try followers()[0]
        servers.lose(node)
        try await untilRemoved(node)
        let delay = try delay(of: node)
        let successor = try await add()
        try expectCommands([node: ["removeMember"], successor: Self.joining])
        return DemoEnd(
            sentence: "\(node) was down for \(delay) before it was removed, and \(successor) votes",
            look: node)
    }

    private func removeLeader() async throws -> DemoEnd {
        let node = try leader()
        try await ask(.remove(node: node))
        try await untilRemoved(node)
        try expectCommands([node: ["removeMember", "stopMember"]])
        try await until("\(node) has stopped") { servers.server(node).id == nil }
        return DemoEnd(
            sentence: "\(try leader()) leads, and \(node) is out and stopped", look: node)
    }

    private func replace() async throws -> DemoEnd {
        let node = try followers()[0]
        let before = state?.nodes[node]?.identity.store
        servers.lose(node)
        // A new disk within one lease of the last heartbeat would be a conflict.
        try await wait("\(node) is down") { $0.nodes[node]?.liveness == .down }
        try servers.takeDisk(node)
        try await begin(node)
        try await untilItVotes(node, after: before)
        try expectCommands([node: ["removeMember"] + Self.joining])
        return DemoEnd(sentence: "\(node) votes again, with its new disk", look: node)
    }

    // MARK: Common steps

    func grow(to count: Int) async throws {
        while voters.count < count {
            say("one more controller is added before the next part")
            _ = try await add()
        }
    }

    /// Adds another controller, and waits until it votes.
    private func add() async throws -> NodeID {
        let node = try servers.next()
        try await begin(node)
        try await wait("\(node) is up") { $0.nodes[node]?.liveness == .up }
        try await ask(.add(node: node, role: .voter, groups: .all, wipe: nil))
        try await untilItVotes(node)
        return node
    }

    /// Formats the disk of a controller, and starts its agent.
    private func begin(_ node: NodeID) async throws {
        try servers.format(node)
        try await until("the disk of \(node) is formatted") { servers.isFormatted(node) }
        try servers.startAgent(node)
    }

    private func untilRemoved(_ node: NodeID) async throws {
        try await wait("\(node) is removed") { $0.membership(of: node) == .removed }
    }
}
