package import MusterModel
internal import MusterState
package import MusterVerdicts

/// The verdicts on all matters of a cluster at one moment. A manager acts on the same ones, so what
/// people are told is what it does.
package struct Verdicts: Sendable {
    /// The matters that are not settled, in the order in which a manager looks at them.
    package private(set) var open: [Matter] = []
    private var verdicts = SortedMap<Matter, Verdict>()
    private let state: ClusterState
    private let now: Timestamp

    /// - Parameter moment: the log's time. Verdicts are never from before the state's `at`.
    package init(_ state: ClusterState, _ evidence: Evidence, at moment: Timestamp) {
        let decider = state.decider(evidence, at: max(moment, state.at))
        (self.state, now) = (decider.cluster, decider.now)
        for subject in decider.cluster.subjects(heardOf: nil) {
            decider.judge(subject) { matter, verdict in
                if case .settled = verdict { return true }
                if verdicts[matter] == nil {
                    open.append(matter)
                    verdicts[matter] = verdict
                }
                return true
            }
        }
    }

    package subscript(matter: Matter) -> Verdict { verdicts[matter] ?? .settled }

    /// What a seat waits for; nil if it does not wait. A move waits for its turn as a whole.
    package func wait(of seat: Seat) -> Wait? {
        if let own = verdicts[Matter(seat)] { return own.wait }
        guard case .move(let group)? = seat.owner, !seat.isDone else { return nil }
        return self[.move(group)].wait
    }

    /// What forbids the removal of a node that is silent or wants to leave; nil if nothing does.
    package func obstacle(toRemovalOf node: NodeID) -> Refusal? {
        if let obstacle = self[.removal(node)].wait?.obstacle { return obstacle }
        guard state.nodes.look(node, { $0.leaving }) == true, state.isMember(node),
            state.changes[node] == nil
        else { return nil }
        return self[.change(node)].wait?.obstacle
    }

    /// The number of groups whose move begins now or at a known time; at least 1 if any move begins.
    package var movesDue: Int {
        let repairs = open.count { matter in
            guard case .replicas = matter else { return false }
            switch self[matter].wait?.until {
            case .time, nil: return true
            case .evidence, .others, .person, .request: return false
            }
        }
        guard case .act = self[.placement], state.policy?.placement == .act else { return repairs }
        return max(1, repairs)
    }

    /// Whether a manager has something to decide.
    var isActing: Bool {
        verdicts.values.contains { if case .act = $0 { true } else { false } }
    }

    /// The matters that do not end without a person. One that waits for such a matter is not listed.
    package var concerns: [Concern] {
        let stuck = isActing ? SortedMap() : stuckMatters
        return open.compactMap { matter in
            let wait = self[matter].wait
            if let series = repetition(of: matter) {
                return Concern(matter: matter, wait: wait, kind: .repeats(series))
            }
            switch wait?.until {
            case .person where DeliberateBug.personNotCalled.isOn: return nil
            case .person: return Concern(matter: matter, wait: wait, kind: .needsPerson)
            // The groups work as well without balance.
            case .evidence(let overdueAt) where overdueAt <= now && matter != .placement:
                return Concern(matter: matter, wait: wait, kind: .overdue(since: overdueAt))
            case .others where stuck[matter] == true:
                return Concern(matter: matter, wait: wait, kind: .stuck)
            case .time, .evidence, .others, .request, nil:
                return failures(of: matter).map {
                    Concern(matter: matter, wait: wait, kind: .fails(times: $0))
                }
            }
        }
    }

    /// The concerns that have one cause, such as a node in thousands of groups. No list is empty.
    package var concernsByCause: [[Concern]] {
        var (lists, causes): ([[Concern]], [Concern.Cause]) = ([], [])
        for concern in concerns {
            let cause = concern.cause
            if let place = causes.firstIndex(of: cause) {
                lists[place].append(concern)
            } else {
                causes.append(cause)
                lists.append([concern])
            }
        }
        return lists
    }

    /// For each open matter, whether it waits only in a cycle, or for something that is settled.
    private var stuckMatters: SortedMap<Matter, Bool> {
        var stuck = SortedMap<Matter, Bool>()
        for matter in verdicts.keys { _ = stuck.append(matter, awaited(by: matter) != nil) }
        while true {
            let freed = open.filter { matter in
                stuck[matter] == true
                    && awaited(by: matter)?.contains { stuck[$0] == false } == true
            }
            if freed.isEmpty { break }
            for matter in freed { stuck[matter] = false }
        }
        // Whatever waits for placement is reported itself.
        stuck[.placement] = nil
        return stuck
    }

    private func awaited(by matter: Matter) -> [Matter]? {
        if case .others(let others)? = self[matter].wait?.until { others } else { nil }
    }

    /// The first failures of a command are usual: an engine refuses changes for some seconds after an election.
    private static let failuresUsual: UInt32 = 2

    /// How often the command of a seat or the target of a replica has failed, if that is often enough to
    /// be reported.
    private func failures(of matter: Matter) -> UInt32? {
        if case .replicas = matter, case .distrust(_, let distrust)? = self[matter].wait?.reason {
            return distrust.count > Self.failuresUsual ? distrust.count : nil
        }
        guard case .seat(let node, let group) = matter, let step = state.seats[node, group]?.step,
            step.attempt - 1 > Self.failuresUsual
        else { return nil }
        return step.attempt - 1
    }

    /// The series of beginnings that the matter continues, if it is long enough to be reported.
    private func repetition(of matter: Matter) -> Repetition? {
        if case .repeated(let series)? = self[matter].wait?.reason { return series }
        var (series, aim): (Repetition?, Repetition.Aim?)
        switch matter {
        case .change(let node):
            (series, aim) = (state.nodes[node]?.repetition, state.changes[node].map { .init($0) })
        case .move(let group):
            (series, aim) = (
                state.groups[group]?.repetition, state.groups[group]?.move.map { .init($0) }
            )
        case .replicas(let group):
            series = state.groups[group]?.repetition
            aim = series.flatMap { $0.isRecent(at: now, state.policy ?? Policy()) ? $0.aim : nil }
            if aim == .balance { return nil }
        case .liveness, .removal, .proposals, .seat, .dispute, .placement, .drain, .hold, .request:
            return nil
        }
        return series.flatMap { $0.aim == aim && $0.isLong ? $0 : nil }
    }
}
