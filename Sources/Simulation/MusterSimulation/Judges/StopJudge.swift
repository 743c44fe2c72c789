internal import MusterFleet
internal import MusterModel

/// Does a stop that Muster has permitted leave every group its majority?
struct StopJudge {
    let world: World

    /// One judgement for each group in which the node is a working voter.
    func judgements(ofStop job: StoppingOperator.Job) -> [Judgement] {
        world.groups.values.compactMap { judgement(ofStop: job, in: $0) }
    }

    /// Does the permit still stand when its owner stops the node?
    func judgement(ofPermit job: StoppingOperator.Job) -> Judgement {
        if world.permit(of: job) != nil { return .kept }
        let name = world.nodes[job.node].identity.node
        if !world.outages.expiredPermits.isDisjoint(with: job.requests),
            world.state.at >= job.expiry
        {
            return .excused(.permitExpired)
        }
        let text = "\(job.name) has ended before its owner's stop of \(name)"
        return .broken(Breach(.permitsAreOwned, text))
    }

    private func judgement(ofStop job: StoppingOperator.Job, in model: SimulatedGroup) -> Judgement?
    {
        let name = world.nodes[job.node].identity.node
        let disks = world.running(model.id)
        let voters = model.members.filter { $0.value.role == .voter }
        let working = voters.filter { disks[$0.key]?.store == $0.value.store }.map(\.key)
        let needed = voters.count / 2 + 1
        guard working.contains(name) else { return nil }
        // Otherwise the group can spare a voter, or has no majority that the stop could take.
        guard working.count == needed else { return .kept }
        let others = voters.map(\.key).filter { voter in
            voter != name && (working.contains(voter) || hasFailedUnseen(voter, in: model.id, job))
        }
        if others.count >= needed { return .excused(.recentFailure) }
        let text =
            "the stop of \(name) with \(job.name) leaves \(model.id) "
            + "only \(others) of \(voters.count) voters"
        return Judgement(Breach(.stopsKeepQuorums, text), unless: excuse(for: job, in: model.id))
    }

    private func excuse(for job: StoppingOperator.Job, in group: GroupID) -> Excuse? {
        if let changed = world.outages.lastChangedByHand[group], isUnseen(changed, by: job) {
            return .changedByHand
        }
        // A leader that lies can make a permit cost the quorum, and a liar can deny its own vote.
        if let liars = world.options.liars, liars.member == job.node || liars.hasLed {
            return .falseReports
        }
        return nil
    }

    /// Whether something has happened too late for the proof of the permit.
    private func isUnseen(_ moment: Timestamp, by job: StoppingOperator.Job) -> Bool {
        moment >= job.asked - unnoticedFailureAge
    }

    /// How long before a request a fault can have begun without any report showing it. A leader that
    /// knows its contacts needs one step of the group. Without them, and where the network repeats
    /// old reports as new ones, only a lease shows that a node is gone.
    private var unnoticedFailureAge: Duration {
        let repeats = [WorldFault.Kind.staleObservation, .duplicatedInput, .wrongServer]
            .contains { world.coverage.faults[$0.rawValue] != nil }
        return (world.options.missing[.contactAge] || repeats ? world.paced(3000) : .zero)
            + .milliseconds(500)
    }

    /// Whether the voter is away because of a fault that the proof of the permit could not see.
    private func hasFailedUnseen(_ voter: NodeID, in group: GroupID, _ job: StoppingOperator.Job)
        -> Bool
    {
        let isStoppedWithPermit = world.operators.contains { other in
            guard let work = other.job, case .stopped(_, true) = work.phase else { return false }
            // Another operator may have started it meanwhile.
            let seat = world.nodes[work.node]
            return seat.identity.node == voter && (!seat.isUp || !seat.stopped.isEmpty)
        }
        let lastWorked = world.outages.lastWorked[group]?[voter] ?? World.dawn
        // An agent that watches another node's server reports its own as working, and a leader counts
        // its election as a contact with every member.
        let lastMisreported = world.machineIndex(of: voter).flatMap {
            world.nodes[$0].mistakes.stray?.until
        }
        return !isStoppedWithPermit
            && isUnseen(max(lastWorked, lastMisreported ?? World.dawn), by: job)
    }
}
