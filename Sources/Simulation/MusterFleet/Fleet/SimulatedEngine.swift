package import MusterAgent
package import MusterModel

/// Simulated groups and the servers that hold their data, as executors observe and change them. A
/// simulation that conforms decides how long the work takes.
package protocol SimulatedEngine {
    /// The error of `judge`.
    associatedtype Violation: Error = Never

    /// The longest time since the last answer of a member that an executor accepts.
    static var contactMax: Duration { get }

    /// All groups in their current state.
    var groups: SortedMap<GroupID, SimulatedGroup> { get }

    /// The servers of a node, one for each group of which it has data or a configuration.
    subscript(servers node: NodeID) -> SortedMap<GroupID, SimulatedNode.Server> { get set }

    /// The disks of the running servers of the group that reach each other.
    func running(_ group: GroupID) -> SimulatedGroup.Disks

    /// Returns the report of the node's server about its group; nil if there is no server or it
    /// does not answer.
    func report(_ group: GroupID, of node: NodeID) -> GroupReport?

    /// Changes a group whose servers may write to their disks.
    mutating func with<Result>(
        _ group: GroupID, _ body: (inout SimulatedGroup, inout SimulatedGroup.Disks) -> Result
    ) -> Result?

    /// Checks a change immediately before it is proposed.
    ///
    /// - Parameter seat: the new role of the node in the command; nil if it leaves.
    mutating func judge(
        _ work: Work, _ seat: SimulatedGroup.Seat?, in model: SimulatedGroup
    ) throws(Violation)
}

/// The immediate result of a command's executor.
package enum BegunWork: Sendable {
    case ended(CommandOutcome)
    case copying(SimulatedNode.Copy)
    /// The change is written, but not committed.
    case proposed(SimulatedGroup.Change)

    fileprivate static let succeeded = Self.ended(.succeeded(detail: ""))

    fileprivate static func failed(
        _ code: CommandFailure.Code, retryable: Bool = true, _ detail: String
    ) -> Self {
        .ended(.failed(code, retryable: retryable, detail))
    }
}

extension SimulatedEngine {
    /// The observation that an executor makes of its node.
    package func observe(_ node: NodeID) -> NodeObservation {
        let servers = self[servers: node]
        let list = groups.map { group, model in
            let last = servers[group]?.log.map { LogIndex($0) }
            return NodeGroup(
                group: group, capabilities: model.capabilities, applied: last, last: last)
        }
        return NodeObservation(
            blank: servers.values.allSatisfy { $0.log == nil }, list: list,
            groups: servers.keys.compactMap { report($0, of: node) })
    }

    /// Begins the work of a command's executor. A change requires that the leader's live view
    /// matches the command.
    package mutating func begin(_ work: Work) throws(Violation) -> BegunWork {
        let command = work.command
        let (node, store) = (command.executor.node, command.store)
        switch command.action {
        case .prepareNode:
            guard store == command.executor.store, !hasMember(node, store, of: nil) else {
                return .failed(.preconditionFailed, retryable: false, "the disk is a member's")
            }
            self[servers: node] = SortedMap()
        case .syncGroup(let source, _): return copy(work, from: source)
        case .startMember:
            guard let group = command.group, store == command.executor.store else {
                return .failed(.rejected, retryable: false, "it is for another disk")
            }
            let none = SimulatedNode.Server(isRunning: true, log: nil)
            self[servers: node].update(group, default: none) { $0.isRunning = true }
        case .stopMember:
            if hasMember(node, store, of: command.group) {
                return .failed(.preconditionFailed, "the disk is a member's")
            }
            for group in self[servers: node].keys where group == command.group ?? group {
                self[servers: node].update(group) { $0.isRunning = false }
            }
        case .addMember, .promoteMember, .demoteMember, .removeMember, .transferLeadership:
            return try change(work)
        case .observeGroup, .updateAddress: break
        }
        return .succeeded
    }

    /// Whether a store is a member of that group, or of any group if none is given.
    private func hasMember(_ node: NodeID, _ store: StoreID, of group: GroupID?) -> Bool {
        groups.contains { name, model in
            name == group ?? name
                && (model.members[node]?.store == store || model.latest[node]?.store == store)
        }
    }

    // MARK: Copies

    private mutating func copy(_ work: Work, from source: NodeID) -> BegunWork {
        guard let group = work.command.group, let model = groups[group] else {
            return .failed(.rejected, retryable: false, "there is no such group")
        }
        guard var disk = running(group)[source] else {
            return .failed(.failed, "the source \(source) does not answer")
        }
        if let refusal = endServer(of: group, work.command) { return .ended(refusal) }
        disk.last = min(model.commit, disk.last)
        return .copying(
            SimulatedNode.Copy(
                work: work, group: group, source: source, bytesTotal: model.bytes, disk: disk))
    }

    /// Puts the copied data in its place.
    package mutating func finish(_ copy: SimulatedNode.Copy) -> CommandOutcome {
        let command = copy.work.command
        if let refusal = endServer(of: copy.group, command) { return refusal }
        self[servers: command.executor.node][copy.group] = SimulatedNode.Server(
            isRunning: false, log: copy.disk.last, term: copy.disk.term)
        return .succeeded(detail: "", index: LogIndex(copy.disk.last))
    }

    /// Ends the server of a group that was copied to the node, after its join was rolled back while
    /// the node is a member of other groups.
    ///
    /// - Returns: the failure of the command if the server of a member runs there.
    private mutating func endServer(of group: GroupID, _ command: Command) -> CommandOutcome? {
        let node = command.executor.node
        guard self[servers: node][group]?.isRunning == true else { return nil }
        if hasMember(node, command.store, of: group) {
            return .failed(.rejected, "the server runs")
        }
        self[servers: node].update(group) { $0.isRunning = false }
        return nil
    }

    // MARK: Changes

    private mutating func change(_ work: Work) throws(Violation) -> BegunWork {
        let command = work.command
        guard let group = command.group, let model = groups[group], let require = command.require
        else { return .failed(.rejected, retryable: false, "there is no such group") }
        guard let seen = report(group, of: command.executor.node) else {
            return .failed(.rejected, "no server of \(group) answers")
        }
        var check = Precondition(command: command, require: require)
        (check.contactMax, check.requiredMembers) = (Self.contactMax, work.requiredMembers)
        if let refusal = check.refusal(seen, isInForce: model.isInForce(require.version)) {
            return .ended(refusal)
        }
        let old = model.members[command.node]
        if let old, old.store != command.store {
            return .failed(.preconditionFailed, "another disk is the member")
        }
        var new = old
        switch command.action {
        case .addMember(let role): new = .init(store: command.store, role: role.member)
        case .removeMember: new = nil
        case .promoteMember, .demoteMember:
            if old == nil { return .failed(.failed, "it is no member") }
            new?.role = command.action == .promoteMember ? .voter : .learner
        default: break
        }
        try judge(work, new, in: model)
        if case .transferLeadership(let target) = command.action {
            let isGiven = with(group) { $0.transfer(to: target, $1) } ?? false
            return isGiven ? .succeeded : .failed(.failed, "\(target) is behind")
        }
        if new == old { return .succeeded }
        let isWritten = with(group) { $0.change(command.node, to: new, &$1) } ?? false
        guard isWritten, let change = groups[group]?.pending else {
            return .failed(.failed, "the group does not take the change")
        }
        return .proposed(change)
    }
}
