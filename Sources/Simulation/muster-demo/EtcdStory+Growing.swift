import Glibc
import MusterAgent
import MusterCommandLine
import MusterDemoCommand
import MusterEtcd
import MusterFleet
import MusterModel
import MusterState
import MusterVerdicts

/// The parts in which machines are added.
extension EtcdStory {
    func form() async throws -> DemoEnd {
        let names = try (0..<3).map { _ in try servers.next() }
        try servers.found(names)
        for name in names { try await untilItServes(name) }
        for name in names { try servers.startAgent(name) }
        try await wait("three voters") { state in
            state.groups[Self.group]?.voters.count == 3
                && names.allSatisfy { state.membership(of: NodeID(unchecked: $0)) == .member }
        }
        try await ask(.configure(DemoPolicy.patch))
        try expectCommands([:])
        return DemoEnd(sentence: "three voters, and no command", look: NodeID(unchecked: names[0]))
    }

    func join() async throws -> DemoEnd {
        let nodes = try await newcomers(2)
        for node in nodes { try await ask(.add(node: node, role: .voter, groups: .all, wipe: nil)) }
        for node in nodes { try await untilItVotes(node) }
        try expectCommands([nodes[0]: Self.joining, nodes[1]: Self.joining])
        return DemoEnd(sentence: "both vote", look: nodes[1])
    }

    /// Adds machines until there are so many voters.
    func grow(to count: Int) async throws {
        while voters.count < count {
            say("one more machine is added before the next part")
            let node = try await newcomers(1)[0]
            try await ask(.add(node: node, role: .voter, groups: .all, wipe: nil))
            try await untilItVotes(node)
        }
    }

    func killManager() async throws -> DemoEnd {
        let node = try await newcomers(1)[0]
        let (here, go) = (
            servers.path("muster-here", of: node.text), servers.path("muster-go", of: node.text)
        )
        try servers.meet(node.text, "touch '\(here)'; while [ ! -e '\(go)' ]; do sleep 0.05; done")
        try await ask(.add(node: node, role: .voter, groups: .all, wipe: nil))
        try await until("the server of \(node) is being started") { access(here, F_OK) == 0 }
        say("\(node) is starting its server: the manager is killed now, and another one starts")
        servers.processes.manager.signal(SIGKILL)
        try await until("the manager is gone") { servers.processes.manager.id == nil }
        try servers.processes.startManager()
        try servers.processes.context.write("", to: go)
        try await untilItVotes(node)
        try expectCommands([node: Self.joining])
        return DemoEnd(sentence: "\(node) votes: the second manager took over", look: node)
    }

    func killAgent() async throws -> DemoEnd {
        let node = try await newcomers(1)[0]
        try servers.meet(node.text, "kill -9 \"$PPID\"")
        try await ask(.add(node: node, role: .voter, groups: .all, wipe: nil))
        try await until("the agent of \(node) is killed") { servers.agent(node.text).id == nil }
        say("the agent of \(node) was killed while it started the server, and is started again")
        try servers.startAgent(node.text)
        try await untilItVotes(node)
        try expectCommands([node: Self.joining])
        return DemoEnd(sentence: "\(node) votes, and its agent began no command twice", look: node)
    }

    // MARK: Common steps

    /// Starts the agents of new machines, and waits until they are up.
    private func newcomers(_ count: Int) async throws -> [NodeID] {
        let nodes = try (0..<count).map { _ in NodeID(unchecked: try servers.next()) }
        for node in nodes { try servers.begin(node.text) }
        for node in nodes {
            try await wait("\(node) is up") { $0.nodes[node]?.liveness == .up }
        }
        return nodes
    }

    /// Waits until the server answers a linearizable read, which needs a majority.
    func untilItServes(_ name: String) async throws {
        try await until("\(name) serves") {
            // An error means that it is not ready yet.
            (try? await client.range(servers.client(name), from: "none/", upTo: "none0")) != nil
        }
    }
}
