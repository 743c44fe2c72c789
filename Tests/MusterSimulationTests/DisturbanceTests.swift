import Foundation
import MusterCore
import MusterFleet
import MusterModel
import MusterSimulation
import MusterState
import MusterWire
import Testing

/// Disturbs every change with every kind of fault. An undisturbed run counts the decisions and
/// commands. The change is then repeated with a fault at each of them.
@Suite struct DisturbanceTests {
    /// The time limit for a disturbed run to reach the required end.
    private static let limit: Duration = .seconds(60)

    @Test(arguments: ChangeStory.all, Disturbance.Kind.passing)
    func `a saga with a single fault has the same end as without the fault`(
        story: ChangeStory, kind: Disturbance.Kind
    ) throws {
        let start = try #require(story.prepared())
        let plain = undisturbed(story, from: start)
        let count = kind.isAfterDecision ? plain.tracker.decisions : plain.tracker.commands
        let closed = kind == .groupCloses ? FleetRun.groups[1] : nil
        let ending = Ending(plain, without: closed)
        disturb(story, from: start, kind, count) {
            $0.isCalmNow && Ending($0, without: closed) == ending
        }
    }

    @Test(arguments: ChangeStory.all, Disturbance.Kind.lasting)
    func `a saga whose engine refuses a change undoes its additions and reports the reason`(
        story: ChangeStory, kind: Disturbance.Kind
    ) throws {
        let start = try #require(story.prepared())
        let started = FleetRun(copying: start, disturbed: nil)
        story.begin(started)
        let plain = undisturbed(story, from: start)
        let (before, after) = (Ending(started).members, Ending(plain).members)
        disturb(story, from: start, kind, plain.tracker.commands) { run in
            guard run.isResting, run.hasReason(since: start),
                let refused = run.tracker.command?.command
            else { return false }
            return Ending(run).members.allSatisfy { group, seats in
                seats == before[group] || seats == after[group]
                    || group == refused.group
                        && seats == story.expectedEnd(of: after[group], refused)
            }
        }
    }

    /// The run without a disturbance, until the change has ended.
    private func undisturbed(_ story: ChangeStory, from start: FleetRun) -> FleetRun {
        let run = FleetRun(copying: start, disturbed: nil)
        story.begin(run)
        #expect(run.run(Self.limit) { isOver($0, since: start) })
        run.run(.seconds(1))
        #expect(run.violations == [])
        return run
    }

    /// `MUSTER_LONG` disturbs every decision or command. Otherwise one in 24 is used.
    private static let step =
        ProcessInfo.processInfo.environment["MUSTER_LONG"] == "1" ? 1 : 24

    /// Disturbs several of the decisions or commands, one in each run. Each run must fulfil the
    /// condition in the end.
    private func disturb(
        _ story: ChangeStory, from start: FleetRun, _ kind: Disturbance.Kind, _ count: Int,
        until condition: (FleetRun) -> Bool
    ) {
        var failures: [String] = []
        // The first disturbed place differs between the kinds of disturbance.
        let places = max(1, min(Self.step, count))
        let first = (Disturbance.Kind.allCases.firstIndex(of: kind) ?? 0) % places
        for index in stride(from: first, to: count, by: Self.step) {
            let disturbance = Disturbance(kind: kind, index: index)
            let run = FleetRun(copying: start, disturbed: disturbance)
            story.begin(run)
            if !run.run(Self.limit, until: condition) {
                failures.append("\(index): \(Ending(run)) \(run.changeSummary)")
            }
            failures += Set(run.violations).map { "\(index): \($0)" }
        }
        #expect(count > 0)
        #expect(failures == [])
    }

    @Test func `the stories cover every kind of saga and every kind of command`() throws {
        var kinds: Set<Change.Kind> = []
        var actions: Set<String> = []
        for story in ChangeStory.all {
            let start = try #require(story.prepared())
            let run = FleetRun(copying: start, disturbed: nil)
            story.begin(run)
            #expect(run.run(Self.limit) { isOver($0, since: start) })
            var own: Set<Change.Kind> = []
            for event in run.events.dropFirst(start.events.count) {
                if case .change(.started(let change, _)) = event { own.insert(change.kind) }
                if case .command(.issued(let command, _)) = event {
                    actions.insert(command.action.name)
                }
            }
            #expect(own == [story.kind])
            kinds.formUnion(own)
        }
        #expect(kinds == Set(Change.Kind.allCases))
        // These two do not belong to a step.
        #expect(actions.union(["observeGroup", "updateAddress"]) == Set(Command.Action.cases.all))
    }

    /// Whether a change has ended and no change is in progress.
    private func isOver(_ run: FleetRun, since start: FleetRun) -> Bool {
        run.isCalmNow
            && run.events.dropFirst(start.events.count).contains {
                switch $0 {
                case .node(.joined), .node(.removed), .change(.ended), .request(.completed): true
                default: false
                }
            }
    }
}

extension ChangeStory {
    /// The expected end of a group in which the engine refuses the command; nil if no change may
    /// stay incomplete.
    ///
    /// After a refused removal, the old member stays. After a refused promotion, the newcomer stays
    /// a learner. If the old member had to leave first, it is missing, and another node may join.
    fileprivate func expectedEnd(
        of seats: SortedMap<NodeID, String>?, _ refused: Command
    ) -> SortedMap<NodeID, String>? {
        var seats = seats
        if refused.action == .removeMember {
            seats?[refused.node] = MemberRole.voter.rawValue
        } else if kind == .replace && !hasReplica {
            seats?[refused.node] = nil
        } else if refused.action == .promoteMember {
            seats?[refused.node] = MemberRole.learner.rawValue
        } else {
            return nil
        }
        return seats
    }
}

extension FleetRun {
    /// The changes in progress, for failure messages.
    fileprivate var changeSummary: String {
        state.allChangeViews.map { change in
            let steps = change.steps.map { "\($0.key):\($0.value.name) \($0.value.phase)" }
            return "\(change.kind) \(change.node): \(steps.joined(separator: ", "))"
        }.joined(separator: "; ")
    }

    /// Whether all changes are stalled without an outstanding command.
    fileprivate var isResting: Bool {
        state.changes.values.allSatisfy(\.isStalled) && state.outstandingCommands.isEmpty
            && !state.seats.all.contains(where: state.isInProgress)
    }

    /// Whether an event since the start says why a change was not made.
    fileprivate func hasReason(since start: FleetRun) -> Bool {
        events.dropFirst(start.events.count).contains {
            switch $0 {
            case .change(.stalled), .change(.ended(_, .some)), .request(.completed(_, .some)): true
            default: false
            }
        }
    }

    /// Whether no change is in progress in any group.
    var isCalmNow: Bool {
        state.allChangeViews.isEmpty && fleet.groups.allSatisfy { $0.value.pending == nil }
            && tracker.laterCommands.isEmpty && tracker.laterFacts.isEmpty
    }
}
