internal import MusterCore
internal import MusterJournal
package import MusterModel
internal import MusterState

/// What would a manager answer to several requests, one after the other?
///
/// Each request meets the state that the earlier ones leave. If the command waits for each, their changes count as
/// done, and the members that stay are as healthy as now.
///
/// For example, a group of four voters has a minimum of three. Each of them could go. But `remove n3 n4` is
/// refused for n4, because the group then has only three.
package struct DryRunSeries {
    private var state: ClusterState
    private var evidence: Evidence
    private let moment: Timestamp
    private let awaitsEach: Bool
    /// Its effects are worked out only if another request follows.
    private var previous: RequestOutcome?

    /// - Parameter awaitsEach: whether a request is sent only when the one before is done.
    package init(
        _ state: ClusterState, _ evidence: Evidence, at moment: Timestamp, awaitsEach: Bool
    ) {
        self.state = state
        self.evidence = evidence
        self.moment = moment
        self.awaitsEach = awaitsEach
    }

    /// - Parameter namesCluster: whether suggested commands name the cluster.
    package mutating func outcome(of request: Request, namesCluster: Bool) -> RequestOutcome {
        if let previous, previous.word != .rejected { assume(previous) }
        var outcome = RequestOutcome.dryRun(
            request, state, evidence, at: moment, namesCluster: namesCluster)
        outcome.addFindings(of: ClusterSnapshot(state, evidence, now: moment))
        previous = outcome
        return outcome
    }

    private mutating func assume(_ accepted: RequestOutcome) {
        if let list = state.list(after: [accepted.request], at: moment) {
            state = list.cluster.described
            return
        }
        let before = state.groups
        let health = state.inspection(evidence: evidence, at: moment)
        state.assume(
            RequestOutcome.decide(accepted.request, state, evidence, at: moment), at: moment)
        guard awaitsEach else { return }
        if let forecast = accepted.forecast { state = forecast.outcome }
        if let node = accepted.request.action.node, let change = state.changes[node],
            change.requests.contains(accepted.request.id)
        {
            complete(change)
        }
        for (id, group) in state.groups where group.configuration != before[id]?.configuration {
            assumeReports(about: id, members: group.configuration?.members ?? [], health)
        }
    }

    private mutating func complete(_ change: Change) {
        for seat in state.seats.of(.change(change.node)) { take(seat, for: change) }
        let end: Event =
            change.kind.isRemoval || change.kind == .replace
            ? .node(.removed(change.node, store: change.store, reason: .request))
            : .change(.ended(change.node, nil))
        state.assume([end], at: moment)
    }

    private mutating func take(_ seat: Seat, for change: Change) {
        guard let id = seat.group, let group = state.groups[id], let old = group.configuration,
            seat.want != .leader
        else { return }
        var members = old.members.filter { $0.node != seat.node }
        if [.voter, .voterOrLearner, .demoted].contains(seat.want) {
            members.append(
                Member(
                    node: seat.node, store: seat.store,
                    role: seat.want == .voter ? .voter : .learner))
        }
        members.sort { $0.node < $1.node }
        var events: [GroupEvent] = [
            .configurationObserved(id, version: old.version, members: members, pending: false)
        ]
        // Rule 4.3: the target size follows the voters, but not below the minimum.
        let voters = members.count { $0.role == .voter }
        let least = change.overrides.contains(.belowFloor) ? 1 : state.minimumVoters(of: id)
        if !state.isPlaced, change.kind != .replace, voters != group.voters.count {
            let shrunk = max(Int(group.desired) - 1, least)
            let desired = max(voters, voters < group.voters.count ? shrunk : Int(group.desired))
            events.append(.desiredChanged(id, UInt32(desired)))
        }
        state.assume(events.map(Event.group), at: moment)
    }

    /// Lets the leader report these members. New ones have caught up, and a healthy voter follows a leader that goes.
    private mutating func assumeReports(
        about id: GroupID, members: [Member], _ health: ClusterInspection
    ) {
        guard var reports = evidence.groups[id], var report = reports.view else { return }
        let voters = members.filter { $0.role == .voter }.map(\.node)
        let known = report.view
        report.view.members = members.map { member in
            var view =
                known.members.first { $0.member.node == member.node }
                ?? MemberView(member: member, match: known.commit, contactAge: .zero)
            view.member = member
            return view
        }
        if !voters.contains(report.leader.node),
            let successor = voters.first(where: { health.isHealthyMember($0, in: id) }),
            let identity = state.nodes[successor]?.identity
        {
            reports.members[report.leader.node]?.own?.state = .follower
            reports.members[successor]?.own?.state = .leader
            reports.members.updateAll { $0.allegiance?.leader = successor }
            report.leader = identity
            state.assume(
                [.group(.leaderObserved(id, leader: successor, term: report.term))], at: moment)
        }
        reports.view = report
        evidence.groups[id] = reports
    }
}
