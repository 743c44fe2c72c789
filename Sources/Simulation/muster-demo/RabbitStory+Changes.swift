import Glibc
import MusterDemoCommand
import MusterFleet
import MusterModel
import MusterState
import MusterVerdicts

/// The parts in which replicas are added, lost and moved.
extension RabbitStory {
    /// Adds another broker, and waits until it has its share of the replicas.
    func add() async throws -> NodeID {
        try await allow()
        let node = try servers.next()
        try servers.begin(node)
        try await wait("\(node) is heard") { $0.nodes[node] != nil }
        try await ask(.add(node: node, role: .voter, groups: .all, wipe: nil))
        try await untilItHasItsShare(node)
        return node
    }

    /// Waits until the broker has about as many replicas as the others.
    private func untilItHasItsShare(_ node: NodeID) async throws {
        try await follow("\(node) has its share of the replicas") { state in
            let share = queues.count * Self.replicas / max(1, members.count)
            return isWhole(state) && queues(on: node).count * 10 >= share * 9
        }
    }

    func growByHand() async throws -> DemoEnd {
        let node = members[0]
        let words = ["rabbitmq-queues", "grow", node.text, "all", "--queue-pattern", "^orders-1"]
        say("somebody runs: \(words.joined(separator: " "))")
        let tool = try servers.control(node, words)
        try await until("the tool has ended") { tool.id == nil }
        try await wait("Muster has seen the additional replicas") { _ in additional > 0 }
        try await settle()
        return DemoEnd(
            sentence: "\(additional) queues had four replicas, and have three again", look: node)
    }

    /// How many queues somebody else has changed.
    private var additional: Int {
        Set(
            events.compactMap { moment in
                if case .group(.driftDetected) = moment.event {
                    moment.event.subject.group
                } else {
                    nil
                }
            }
        ).count
    }

    func lose() async throws -> DemoEnd {
        let (gone, emptied) = (members[1], members[2])
        say("only some queues are changed at the same time, so that their order can be seen")
        try await changeAtOnce(max(2, queues.count / 10))
        servers.lose(gone)
        try await wait("the removal of \(gone) begins") { state in
            state.changes[gone] != nil || state.membership(of: gone) == .removed
        }
        servers.giveUp(gone)
        say("an operator empties \(emptied) at the same time")
        try await ask(.drain(node: emptied))
        try await follow("\(gone) and \(emptied) have no replicas") { state in
            isWhole(state) && queues(on: gone).isEmpty && queues(on: emptied).isEmpty
        }
        try await deleteRemains(of: gone)
        try await wait("\(gone) is removed") { $0.membership(of: gone) == .removed }
        let (endangered, later) = try checkOrder(afterLossOf: gone)
        try await changeAtOnce(Self.movesMax)
        try await ask(.release(node: emptied))
        try await untilItHasItsShare(emptied)
        return DemoEnd(
            sentence:
                "\(endangered) queues had lost a replica and came first, then \(later) others",
            look: gone)
    }

    /// If a broker dies while it deletes a queue, RabbitMQ may keep the queue without a running member.
    /// Muster names such a queue, and only a person can decide to delete it.
    private func deleteRemains(of gone: NodeID) async throws {
        for queue in state?.groups(of: gone) ?? [] {
            guard let node = members.first(where: { state?.nodes[$0]?.liveness == .up }) else {
                return
            }
            let words = ["rabbitmqctl", "delete_queue", queue.text]
            say(
                "\(gone) died while it deleted a queue; somebody runs: \(words.joined(separator: " "))"
            )
            let tool = try servers.control(node, words)
            try await until("the tool has ended") { tool.id == nil }
        }
    }

    private func changeAtOnce(_ count: Int) async throws {
        var policy = PolicyPatch()
        policy.movesMax = UInt32(count)
        try await ask(.configure(policy))
    }

    /// Checks that queues which have lost a replica got a new one before the others were moved. Some
    /// of them may need a second attempt.
    ///
    /// Replicas may still move for balance when the broker dies. So only the commands since the start
    /// of its removal count, and they also show which queues had a replica on it.
    ///
    /// - Returns: the number of these queues, and of the others.
    private func checkOrder(afterLossOf gone: NodeID) throws -> (endangered: Int, later: Int) {
        let since = events.map(\.event).drop { event in
            if case .change(.started(let change, _)) = event { change.node != gone } else { true }
        }
        var order: [GroupID] = []
        var endangered = Set<GroupID>()
        for case .command(.issued(let command, _)) in since {
            guard let group = command.group, Self.isLasting(group) else { continue }
            if command.action == .removeMember, command.node == gone { endangered.insert(group) }
            if case .addMember = command.action, !order.contains(group) { order.append(group) }
        }
        let first = order.prefix(endangered.count).count { endangered.contains($0) }
        guard first > 0, first * 4 >= endangered.count * 3 else {
            throw StoryFailure(
                "only \(first) of the first \(endangered.count) queues that got a replica had lost one"
            )
        }
        return (endangered.count, order.count { !endangered.contains($0) })
    }

    func replace() async throws -> DemoEnd {
        let node = members[1]
        let before = state?.nodes[node]?.identity.store
        servers.lose(node)
        // A new disk within one lease of the last heartbeat would be a conflict.
        try await wait("\(node) is down") { $0.nodes[node]?.liveness == .down }
        try servers.takeDisk(node)
        try servers.begin(node)
        try await wait("\(node) is up with another disk") { state in
            state.nodes[node]?.liveness == .up && state.nodes[node]?.identity.store != before
        }
        try await untilItHasItsShare(node)
        return DemoEnd(
            sentence: "\(node) has \(queues(on: node).count) replicas on its new disk", look: node)
    }

    func upgrade() async throws -> DemoEnd {
        let node = members[2]
        try await ask(.drain(node: node))
        try await follow("\(node) has no replicas") { isWhole($0) && queues(on: node).isEmpty }
        say("\(node) is empty; it is stopped, and starts again as after an upgrade")
        let server = servers.server(node)
        server.signal(SIGTERM)
        try await until("\(node) has stopped") { server.id == nil }
        try servers.start(node)
        try await until("\(node) has started") { servers.isStarted(node) }
        try await wait("\(node) is up") { $0.nodes[node]?.liveness == .up }
        try await ask(.release(node: node))
        try await untilItHasItsShare(node)
        return DemoEnd(sentence: "\(node) has \(queues(on: node).count) replicas again", look: node)
    }
}
