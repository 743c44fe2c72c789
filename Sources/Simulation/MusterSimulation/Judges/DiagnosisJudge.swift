internal import MusterCore
internal import MusterFleet
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterViews

/// Does `muster status` call a working group lost, or say of a dead server that it works?
struct DiagnosisJudge {
    /// When things really were otherwise for the last time.
    struct Memory {
        fileprivate var lastWithoutMajority: [GroupID: Timestamp] = [:]
        fileprivate var lastRunning: [NodeID: Timestamp] = [:]
        /// When each member last took no part in its group.
        private(set) var lastAbsent: [GroupID: [NodeID: Timestamp]] = [:]
        /// When a fault last appended an old report as if it were new.
        fileprivate var lastRepetition: Timestamp?
        private var repetitions = 0
        /// When an append of an agent last failed. Its report may reach the log later, and looks new then.
        var lastFailedAppend: Timestamp?

        /// Called at each step of the groups, and before a fault ends.
        mutating func note(_ world: World) {
            for (id, model) in world.groups {
                let running = world.running(id)
                if model.leader == nil || model.liveVoters(running) < model.quorum {
                    lastWithoutMajority[id] = world.now
                }
                for (node, seat) in model.members where running[node]?.store != seat.store {
                    lastAbsent[id, default: [:]][node] = world.now
                }
            }
            noteServers(on: world.nodes, at: world.now)
            let kinds: [WorldFault.Kind] = [.staleObservation, .duplicatedInput]
            let count = kinds.reduce(0) { $0 + (world.coverage.faults[$1.rawValue] ?? 0) }
            if count > repetitions || world.leadersLateUntil > world.now {
                (repetitions, lastRepetition) = (count, world.now)
            }
        }

        /// Also called after each command, because a server may start and die between two steps.
        mutating func noteServers(on machines: [SimulatedMachine], at now: Timestamp) {
            for machine in machines where machine.isUp && machine.servers.hasValue({ $0.isRunning })
            {
                lastRunning[machine.identity.node] = now
            }
        }
    }

    /// How long after its failure an append, or its repetition, may reach the log.
    private static let appendDelayMax = Duration.seconds(4)

    private let world: World
    private let inspection: ClusterInspection
    /// How far the newest report that a manager has read lies back.
    private let lateness: Duration

    /// - Parameter diagnosed: the world whose status is judged. Only a test gives an earlier one.
    init(world: World, diagnosed: World) {
        self.world = world
        let (state, heard, now) = (diagnosed.state, diagnosed.heard, diagnosed.logNow)
        let moment = ClusterSnapshot(state, heard, now: now).healthTime
        inspection = state.inspection(evidence: heard, at: moment)
        lateness = now - (heard.newest?.appended ?? .zero)
    }

    private var lease: Duration { world.state.lease }

    var judgements: [Judgement] {
        world.state.groups.keys.compactMap(judgement(ofGroup:))
            + world.state.nodes.values.compactMap(judgement(ofNode:))
    }

    /// Nil unless the group is called lost.
    private func judgement(ofGroup group: GroupID) -> Judgement? {
        let health = inspection.health(of: group)
        guard health.condition == .lost, world.groups[group] != nil else { return nil }
        // The end of a real outage takes this long to replace all reports about it.
        let lastOutage = world.diagnosisMemory.lastWithoutMajority[group] ?? World.dawn
        if world.now - lastOutage <= lease * Policy.downLeases { return .kept }
        if world.histories.deletions[group] != nil { return .excused(.groupRecreated) }
        let hasLostDisks = health.refusalIfReportIsUnusable?.code == .quorumLost
        return Judgement(
            Breach(
                .diagnosesHaveEvidence,
                "\(group) is called lost, and has kept its majority; \(reports(about: group))"),
            unless: hasLostDisks ? .lostByFaults : excuse)
    }

    /// What the diagnosis was made from, for the message of a failure.
    private func reports(about group: GroupID) -> String {
        let heard = world.heard.groups[group]
        let view = heard?.view.map {
            "view of \($0.leader.node) \(world.logNow - $0.heard.appended) ago"
        }
        let members = (world.state.groups[group]?.configuration?.members ?? []).map { member in
            let agent = world.state.nodes[member.node]?.agent ?? .unknown
            let own = heard?.members[member.node]?.own.map {
                "\($0.state) \(world.logNow - $0.heard.appended) ago"
            }
            return "\(member.role) \(member.node): agent \(agent), \(own ?? "no report")"
        }
        return ([view ?? "no view"] + members).joined(separator: "; ")
    }

    /// Nil unless the node's server is said to work.
    private func judgement(ofNode nodeState: NodeState) -> Judgement? {
        guard case .works = inspection.assessment(of: nodeState).server else { return nil }
        let node = nodeState.identity.node
        let dead = world.now - (world.diagnosisMemory.lastRunning[node] ?? World.dawn)
        // Status answers for the time of the newest report, and a follower needs a moment to miss its leader.
        if dead <= lease + min(lateness, lease) + .seconds(1) { return .kept }
        return Judgement(
            Breach(.diagnosesHaveEvidence, "\(node) is said to work, and is dead for \(dead)"),
            unless: excuse)
    }

    private var excuse: Excuse? {
        if world.options.liars != nil || !world.strayed.isEmpty { return .falseReports }
        let isRepeated = world.diagnosisMemory.lastRepetition.map { world.now - $0 <= lease * 2 }
        if world.hasLogClockGoneBack || isRepeated == true { return .reportsOutOfOrder }
        let isDelayed = world.diagnosisMemory.lastFailedAppend.map {
            world.now - $0 <= Self.appendDelayMax + lease
        }
        return lateness > lease || isDelayed == true ? .reportsInterrupted : nil
    }
}
