internal import MusterFleet
internal import MusterModel

/// Does a stop that Muster has permitted leave every group its majority?
struct StopJudge {
    let world: World

    /// The broken promise if the stop takes the majority of a group, and only faults that Muster could know of,
    ///   or other permitted stops, have brought the group there.
    func breach(byStopOf job: StoppingOperator.Job) -> Breach? {
        let name = world.nodes[job.node].identity.node
        for (group, model) in world.groups where !world.drifted.contains(group) {
            let disks = world.running(group)
            let voters = model.members.filter { $0.value.role == .voter }
            let working = voters.filter { disks[$0.key]?.store == $0.value.store }.map(\.key)
            let needed = voters.count / 2 + 1
            guard working.contains(name), working.count >= needed else { continue }
            let others = voters.map(\.key).filter { voter in
                voter != name && (working.contains(voter) || hasFailedUnseen(voter, in: group, job))
            }
            // A leader that lies can make a permit cost the quorum, and a liar can deny its own vote.
            if let liar = world.options.liars?.member,
                liar == job.node || world.options.liars?.hasLed == true
            {
                continue
            }
            // A group that was created after the request was never part of the proof.
            if others.count >= needed
                || world.coverage.faults[WorldFault.Kind.groupRecreated.rawValue] != nil
            {
                continue
            }
            return Breach(
                .stopsKeepQuorums,
                "the stop of \(name) with \(job.request) leaves \(group) only \(others) of \(voters.count) voters"
            )
        }
        return nil
    }

    /// How long before a request a fault can have begun without any report showing it. A leader that
    /// knows its contacts needs one step of the group. Without them, and where the network repeats
    /// old reports as new ones, only a lease shows that a node is gone.
    var unnoticedFailureAge: Duration {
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
            && max(lastWorked, lastMisreported ?? World.dawn) >= job.asked - unnoticedFailureAge
    }

}
