import MusterModel
import MusterTesting

// The execution of commands by their agents.

extension ScriptWorld {
    mutating func carryOut() {
        let due = pending
        pending = due.filter { mischief.heldUp.contains($0.command.executor.node) }
        for (id, command) in due where !silent.contains(command.executor.node) {
            if mischief.heldUp.contains(command.executor.node) { continue }
            guard nodes[command.executor.node]?.identity == command.executor,
                mischief.started.insert(id).inserted
            else { continue }
            if let effect = mischief.unknown.removeValue(forKey: command.action.name) {
                if effect { apply(command) }
                let report = CommandReport(command: id, executor: command.executor, detail: "")
                take(.fact(.commandOutcomeUnknown(report)))
                continue
            }
            if let code = objection(to: command) {
                let report = CommandReport(command: id, executor: command.executor, detail: "")
                let failure = CommandFailure(code: code, retryable: true, leaderHint: nil)
                take(.fact(.commandFailed(report, failure)))
                continue
            }
            let name = command.action.name
            let here = name + (command.group.map { " \($0)" } ?? "")
            if let key = [here, name].first(where: { failures[$0] != nil }),
                let code = failures[key]
            {
                if !failing.contains(key) { failures[key] = nil }
                let report = CommandReport(command: id, executor: command.executor, detail: "")
                let failure = CommandFailure(
                    code: code, retryable: code != .rejected && code != .unsupported,
                    leaderHint: nil)
                take(.fact(.commandFailed(report, failure)))
                continue
            }
            if rejectsForLackOfSpace(command, id) { continue }
            let before = command.group.flatMap(strength)
            apply(command)
            if let before, let after = command.group.flatMap(strength), after != before {
                resized.append((command, before, after))
            }
            let report = CommandReport(command: id, executor: command.executor, detail: "")
            take(.fact(.commandSucceeded(report)))
        }
    }

    /// The true numbers of a group's voters, and of those that live on their disk.
    private func strength(of name: GroupID) -> Strength? {
        guard let voters = groups[name]?.members.filter({ $0.value.role == .voter }) else {
            return nil
        }
        let living = voters.count {
            !silent.contains($0.key) && nodes[$0.key]?.identity.store == $0.value.store
        }
        return (voters.count, living)
    }

    mutating func apply(_ command: Command) {
        let node = command.node
        guard let name = command.group else {
            running[node] = []
            if command.action == .prepareNode { prepare(node) }
            return
        }
        switch command.action {
        case .syncGroup(let source, _): copy(command, name, source)
        case .startMember: running.update(node, default: []) { $0.append(name) }
        case .stopMember: running.update(node) { $0.removeAll { $0 == name } }
        case .addMember:
            let selfPromotes = capabilities.selfPromotes
            groups.update(name) { $0.apply(command, learnersPromoteThemselves: selfPromotes) }
            noteLearner(on: node)
            if capabilities.sharesServer { serve(name, on: node) }
        default: groups.update(name) { $0.apply(command) }
        }
    }

    /// A running server of all groups starts the new member itself. The node announces its data.
    private mutating func serve(_ name: GroupID, on node: NodeID) {
        guard let up = nodes[node], !up.blank || running[node]?.isEmpty == false else { return }
        running.update(node, default: []) { if !$0.contains(name) { $0.append(name) } }
        nodes.update(node) { up in
            for place in up.groups.indices where up.groups[place].group == name {
                up.groups[place].applied = LogIndex(0)
            }
            up.groupsVersion += 1
        }
        if let up = nodes[node] { take(.fact(.nodeUp(up))) }
    }

    /// Clears the disk. The node gets another store and announces it.
    private mutating func prepare(_ node: NodeID) {
        nodes.update(node) { up in
            let store = up.identity.store
            up.identity = NodeIdentity(
                node: node, store: Identifier(high: store.high + 1, low: store.low),
                start: Incarnation(1))
            up.blank = true
            up.engine = nil
            for index in up.groups.indices {
                up.groups[index].applied = nil
                up.groups[index].last = nil
            }
        }
        if let up = nodes[node] { take(.fact(.nodeUp(up))) }
    }

    private mutating func copy(_ command: Command, _ name: GroupID, _ source: NodeID) {
        guard let commit = groups[name]?.commit else { return }
        take(.fact(.syncStarted(command.executor, group: name, source: source)))
        take(.fact(.synced(command.executor, group: name, index: LogIndex(commit))))
        if compacts > 0 {
            compacts -= 1
            groups.update(name) {
                $0.firstIndex = $0.commit + 5
                $0.commit += 10
                $0.isNews = true
            }
        }
    }
}
