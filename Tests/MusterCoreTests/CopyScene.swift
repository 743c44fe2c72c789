import MusterCore
import MusterModel
import Testing

/// Five healthy voters whose agents report streams, and a manager that decides when it is told to.
struct CopyScene: Deciding {
    private static let group = VotingGroup(count: 5, healthy: 0b11111, desired: 5)
    var state = Self.group.state
    var evidence = Self.group.evidence
    /// The events of all requests and of `work`.
    private(set) var events: [Event] = []

    static func stream(
        _ name: String, on copies: [NodeID], behind: [NodeID] = [], wanted: UInt32? = nil
    ) -> ProtectedGroups {
        var groups = ProtectedGroups(name, copies: copies, behind: behind)
        (groups.kind, groups.storage, groups.wanted) = ("stream", .disk, wanted)
        return groups
    }

    mutating func report(_ groups: ProtectedGroups..., by nodes: NodeID...) {
        for identity in nodes.compactMap({ state.nodes[$0]?.identity }) {
            var (report, inventory) = (GroupsReport(observer: identity, groups: []), Inventory())
            inventory.protected = groups
            report.inventory = inventory
            decide(.fact(.groupObserved(report)))
        }
    }

    /// The machine shuts down, and starts with that disk; nil: with an empty folder.
    mutating func reboot(_ node: NodeID, on store: StoreID? = nil) {
        guard let before = state.nodes[node] else { return }
        decide(.fact(.nodeStopping(before.identity)))
        let start = Incarnation(state.head.sequence.value)
        let identity = NodeIdentity(
            node: node, store: store ?? Identifier(high: 99, low: start.value), start: start)
        let up = NodeUp(
            identity: identity, boot: Identifier(high: 3, low: start.value), role: .voter,
            blank: store == nil, engine: nil, address: "", zone: "", groupsVersion: 1,
            groups: store == nil ? [] : VotingGroup(count: 1, healthy: 1, desired: 1).listed)
        decide(.fact(.nodeUp(up)))
        evidence.nodes.update(node) { ($0.identity, $0.boot) = (identity, up.boot) }
    }

    mutating func goDown(_ node: NodeID) {
        let now = state.at + .seconds(1)
        state.at = now
        state.nodes.update(node) { ($0.liveness, $0.livenessSince) = (.down, now) }
    }

    /// - Returns: why the request is refused; nil if it is not.
    mutating func ask(_ action: Request.Action, risking groups: String...) -> Refusal? {
        var request = Request(
            id: RequestID(unchecked: "r\(state.head.sequence)"),
            principal: Principal(unchecked: "ann"), reason: "", validFor: .seconds(60), onlyAt: nil,
            overrides: [], action: action)
        request.riskedGroups = groups
        let decided = decide(.request(request))
        events += decided
        for case .request(.rejected(_, let refusal, _)) in decided { return refusal }
        return nil
    }

    /// Decides everything that is possible now.
    mutating func work() {
        for _ in 0..<20 {
            for subject in state.subjectsToEvaluate(afterReportOf: nil) {
                events += decide(.wake(subject))
            }
        }
    }

    /// The executor of the last command reports that the engine forbids it because of a last copy.
    mutating func veto(losing name: String) {
        guard let outstanding = state.seats.all.compactMap(\.step.outstanding).last else { return }
        var failure = CommandFailure(code: .preconditionFailed, retryable: true, leaderHint: nil)
        failure.harms = [Harm(.loss, kind: "stream", names: [name])]
        let report = CommandReport(
            command: outstanding.id, executor: outstanding.command.executor, detail: "")
        events = decide(.fact(.commandFailed(report, failure)))
        state.at = state.at + .seconds(2)
    }

    /// The leader reports that the member has left.
    mutating func observeRemoval(of node: NodeID) {
        guard var seen = evidence.groups[VotingGroup.group]?.view else { return }
        seen.view.members.removeAll { $0.member.node == node }
        seen.view.version.index = seen.view.version.index.next
        let report = GroupReport(
            group: VotingGroup.group, state: .leader, term: seen.term, leader: seen.leader.node,
            applied: nil, view: seen.view)
        state.at = state.at + .seconds(1)
        seen.heard.appended = state.at
        evidence.groups.update(VotingGroup.group) { $0.view = seen }
        decide(.fact(.groupObserved(GroupsReport(observer: seen.leader, groups: [report]))))
    }

    /// Skips to the end of the node's replacement, after which it is a healthy voter on its present disk.
    mutating func completeReplacement(of node: NodeID) throws {
        let store = try #require(state.nodes[node]).identity.store
        (state.changes[node], state.seats) = (nil, Seats())
        state.nodes.update(node) { $0.blank = false }
        state.groups.update(VotingGroup.group) { group in
            group.closedAt = nil
            guard let place = group.configuration?.members.firstIndex(where: { $0.node == node })
            else { return }
            group.configuration?.members[place].store = store
        }
        evidence.groups.update(VotingGroup.group) { group in
            guard
                let place = group.view?.view.members.firstIndex(where: { $0.member.node == node })
            else { return }
            group.view?.view.members[place].member.store = store
        }
    }

    var commands: [Command] {
        events.compactMap {
            if case .command(.issued(let command, _)) = $0 { command } else { nil }
        }
    }

    /// Why accepted requests have failed.
    var failures: [Refusal.Code] {
        events.compactMap {
            if case .request(.completed(_, let refusal)) = $0 { refusal?.code } else { nil }
        }
    }

    /// The names of the groups whose loss the journal has recorded.
    var givenUp: [String] {
        events.flatMap { event -> [String] in
            guard case .node(.copiesGivenUp(_, let waiver)) = event else { return [] }
            return waiver.disks.flatMap(\.groups).flatMap(\.names)
        }
    }
}

extension VotingGroup {
    fileprivate var listed: [NodeGroup] {
        [NodeGroup(group: Self.group, capabilities: capabilities, applied: nil)]
    }
}
