package import MusterAgent
package import MusterModel

/// Simulated nodes and their groups, as a value with its own clock. Agents observe the nodes and
/// carry out commands through a `SimulatedExecutor`. A fleet knows nothing about managers.
package struct Fleet: SimulatedEngine, Sendable {
    /// A running server contacts its leader at every step.
    package static let contactMax: Duration = .milliseconds(50)

    package let cluster: ClusterID
    package var speed = SimulatedGroup.Speed()
    package private(set) var now: Timestamp
    package var nodes = SortedMap<NodeID, SimulatedNode>()
    package var groups = SortedMap<GroupID, SimulatedGroup>()
    private var ended: [(command: CommandID, outcome: CommandOutcome)] = []

    package init(cluster: ClusterID, now: Timestamp) {
        self.cluster = cluster
        self.now = now
    }

    // MARK: Actions of a person

    /// Creates a group whose only member is that node.
    package mutating func found(
        _ group: GroupID, on node: NodeID, capabilities: Capabilities, commit: UInt64,
        bytes: UInt64
    ) {
        guard let store = nodes[node]?.identity.store else { return }
        groups[group] = SimulatedGroup(
            id: group, capabilities: capabilities, voters: [(node, store)], commit: commit,
            bytes: bytes)
        nodes.update(node) {
            $0.servers[group] = SimulatedNode.Server(isRunning: true, log: commit)
        }
    }

    /// Sets the size of every group's data.
    package mutating func grow(to bytes: UInt64) { groups.updateAll { $0.bytes = bytes } }

    /// Starts the process of the node, whose agent identifies the disk in this way.
    package mutating func boot(_ identity: NodeIdentity) {
        nodes.update(identity.node, default: SimulatedNode(identity: identity)) {
            $0.copies = SortedMap()
            $0.proposals = []
            $0.identity = identity
            $0.isUp = true
        }
        groups.updateAll { $0.stepDown(identity.node) }
    }

    /// Stops or pauses the process of the node.
    package mutating func stop(_ node: NodeID) { nodes.update(node) { $0.isUp = false } }

    /// Resumes a paused process with the same start.
    package mutating func resume(_ node: NodeID) { nodes.update(node) { $0.isUp = true } }

    // MARK: Time

    /// Advances everything to that time.
    package mutating func advance(to moment: Timestamp) {
        while now < moment {
            let before = now
            now = min(moment, now + .milliseconds(10))
            let elapsed = now - before
            for group in groups.keys {
                with(group) { [now, speed] in $0.step(to: now, after: elapsed, speed, &$1) }
            }
            for (node, known) in nodes where known.isUp {
                stepCopies(node, elapsed)
                settle(node)
            }
        }
    }

    private mutating func stepCopies(_ node: NodeID, _ elapsed: Duration) {
        let moved = speed.copyRate * UInt64(elapsed.milliseconds) / 1000
        for (group, copy) in nodes[node]?.copies ?? SortedMap() {
            var copy = copy
            copy.bytes = min(copy.bytesTotal, copy.bytes + moved)
            let outcome: CommandOutcome
            if running(group)[copy.source] == nil {
                outcome = .failed(.failed, "the source \(copy.source) does not answer")
            } else if copy.bytes < copy.bytesTotal {
                nodes.update(node) { $0.copies[group] = copy }
                continue
            } else {
                outcome = finish(copy)
            }
            nodes.update(node) { $0.copies[group] = nil }
            ended.append((copy.work.id, outcome))
        }
    }

    /// Reports changes with a known result: committed, or unknown because the leadership was lost.
    private mutating func settle(_ node: NodeID) {
        guard let known = nodes[node], !known.proposals.isEmpty else { return }
        var open: [SimulatedNode.Proposal] = []
        for proposal in known.proposals {
            let model = groups[proposal.group]
            if model?.changed == proposal.change {
                ended.append((proposal.command, .succeeded(detail: "")))
            } else if model?.pending == proposal.change, model?.leader == node {
                open.append(proposal)
            } else {
                let detail = "the leadership was lost before the change was seen committed"
                ended.append((proposal.command, .unknown(detail: detail)))
            }
        }
        nodes.update(node) { $0.proposals = open }
    }

    // MARK: Executors

    /// The observation that an executor makes of its node; nil if the process does not answer.
    ///
    /// - Parameter identity: how the agent identifies the disk.
    package mutating func look(at identity: NodeIdentity) -> NodeObservation? {
        guard let known = nodes[identity.node], known.isUp else { return nil }
        if known.identity != identity { nodes.update(identity.node) { $0.identity = identity } }
        return observe(identity.node)
    }

    /// Does the work of a command's executor. The result is in `takeEnded`, at once or later.
    package mutating func carryOut(_ work: Work) {
        let (node, group) = (work.command.executor.node, work.command.group)
        guard nodes[node]?.isUp == true else {
            let reason = "the process of \(node) does not answer"
            return ended.append((work.id, .failed(.failed, reason)))
        }
        switch begin(work) {
        case .ended(let outcome):
            if work.command.action == .prepareNode, case .succeeded = outcome {
                abandonCopies(on: node, of: nil)
            }
            ended.append((work.id, outcome))
        case .copying(let copy):
            abandonCopies(on: node, of: group)
            nodes.update(node) { $0.copies[copy.group] = copy }
        case .proposed(let change):
            guard let group else { return }
            let proposal = SimulatedNode.Proposal(command: work.id, group: group, change: change)
            nodes.update(node) { $0.proposals.append(proposal) }
        }
    }

    /// Ends copies to a node when another command replaces them.
    private mutating func abandonCopies(on node: NodeID, of group: GroupID?) {
        for (name, old) in nodes[node]?.copies ?? SortedMap() where name == group ?? name {
            nodes.update(node) { $0.copies[name] = nil }
            ended.append((old.work.id, .failed(.failed, "another command took its place")))
        }
    }

    /// The commands that have ended since the last call, in order.
    package mutating func takeEnded() -> [(command: CommandID, outcome: CommandOutcome)] {
        defer { ended = [] }
        return ended
    }
}

// MARK: Engine

extension Fleet {
    package subscript(servers node: NodeID) -> SortedMap<GroupID, SimulatedNode.Server> {
        get { nodes[node]?.servers ?? SortedMap() }
        set { nodes.update(node) { $0.servers = newValue } }
    }

    /// All processes that run reach each other.
    package func running(_ group: GroupID) -> SimulatedGroup.Disks {
        var result = SimulatedGroup.Disks()
        for (node, known) in nodes where known.isUp {
            if let server = known.servers[group], server.isRunning {
                result[node] = SimulatedGroup.Disk(
                    store: known.identity.store, last: server.log ?? 0, term: server.term)
            }
        }
        return result
    }

    /// The report of the node's server at this moment.
    package func report(_ group: GroupID, of node: NodeID) -> GroupReport? {
        guard let server = nodes[node]?.servers[group] else { return nil }
        return groups[group]?.report(of: node, server, running(group), at: now)
    }

    /// Changes a group whose servers may write to their disks.
    @discardableResult
    package mutating func with<Result>(
        _ group: GroupID, _ body: (inout SimulatedGroup, inout SimulatedGroup.Disks) -> Result
    ) -> Result? {
        let before = running(group)
        var disks = before
        let result = groups.update(group) { body(&$0, &disks) }
        for (node, disk) in disks where before[node] != disk {
            self[servers: node][group] = SimulatedNode.Server(
                isRunning: true, log: disk.last, term: disk.term)
        }
        return result
    }

    /// Accepts every change. Programs that use a fleet check its behaviour themselves.
    package func judge(_: Work, _: SimulatedGroup.Seat?, in _: SimulatedGroup) {}
}
