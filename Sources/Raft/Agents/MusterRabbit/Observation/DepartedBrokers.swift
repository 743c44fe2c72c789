internal import MusterAgent
package import MusterModel
internal import MusterWire

/// What remains to do in RabbitMQ after Muster has removed a broker?
///
/// The broker has to leave RabbitMQ's cluster too, or it would count for the majority that the metadata needs.
/// Its streams need other replicas. One agent does both for all. A broker that has only lost its last queue by
/// hand stays.
package struct DepartedBrokers: Sendable {
    /// What one probe leads to.
    struct Care {
        var problems: [NodeProblem] = []
        var repairs: [BrokerRepair] = []
        var note: BrokerNote?
    }

    private var removals = RemovalWatch()
    private var failure: (broker: NodeID, cause: String, retryAt: Duration)?

    /// Notes that a broker could not be dismissed. RabbitMQ may take long to refuse that, so a pause follows.
    package mutating func noteFailure(of broker: NodeID, _ cause: String, retryAt: Duration) {
        failure = (broker, cause, retryAt)
    }

    mutating func step(_ probe: BrokerProbe) -> Care {
        let (sight, removed) = (probe.sight, removals.note(probe.roster))
        guard probe.isCaretaker else { return Care() }
        var care = StreamLosses(probe: probe).care
        // Streams may keep a broker that somebody else has removed from RabbitMQ's cluster.
        let gone = (sight.nodes + sight.streams.flatMap(\.nodes)).first {
            $0 != probe.own && !sight.connected.contains($0) && removed.contains($0)
        }
        if failure?.broker != gone { failure = nil }
        guard let gone else {
            care.problems += [problemOfAbandoned(in: probe)].compactMap(\.self)
            return care
        }
        let action = BrokerRepair.Action.dismiss(
            gone, accepting: probe.roster[gone]?.givenUp ?? AcceptedRisks())
        if !sight.keepsMajority(without: gone, seenBy: probe.own) {
            let cause = "its metadata has no majority of its \(sight.nodes.count) brokers"
            care.problems.append(problem(ofStaying: gone, cause, probe))
        } else if let failure {
            let problem = problem(ofStaying: gone, failure.cause, probe)
            if probe.now < failure.retryAt {
                care.problems.append(problem)
            } else {
                care.repairs.append(BrokerRepair(action: action, announcement: problem))
            }
        } else {
            care.repairs.append(BrokerRepair(action: action, announcement: announcement(of: gone)))
        }
        return care
    }

    private func announcement(of gone: NodeID) -> NodeProblem {
        NodeProblem(
            .other, kind: "removedBrokerLeaves", about: [gone.text],
            "RabbitMQ still counts the removed broker \(gone), so this agent takes it out",
            advice: "wait; that happens as soon as no quorum queue has a member on it")
    }

    private func problem(ofStaying gone: NodeID, _ cause: String, _ probe: BrokerProbe)
        -> NodeProblem
    {
        guard probe.sight.nodes.contains(gone) else {
            return NodeProblem(
                .other, kind: "removedBrokerInStreams", about: [gone.text],
                "streams still list the removed broker \(gone): \(cause)",
                advice: "start their other brokers, and let their replicas catch up")
        }
        let request = CommandText("remove", gone.text, of: probe.mark.cluster)
            .overriding(["risk-group=NAME"])
        return NodeProblem(
            .other, kind: "removedBrokerInCluster", about: [gone.text],
            "the removed broker \(gone) is still in RabbitMQ's cluster: \(cause)",
            advice:
                "start the brokers that do not run; if its disk is lost, give each queue up with "
                + "`\(request)`")
    }

    private func problemOfAbandoned(in probe: BrokerProbe) -> NodeProblem? {
        guard let node = probe.abandonedBroker, let queues = probe.queuesOfAbandoned,
            let command = probe.command(calling: "dismiss(\"\(node)\")")
        else { return nil }
        let text = "RabbitMQ's cluster still counts the broker \(node), which has lost its disk"
        // `dismiss` deletes no queue, not even one whose messages were given up.
        var problem =
            queues.harms(beyond: AcceptedRisks()).isEmpty
            ? NodeProblem(
                .other, kind: "lostBrokerCounted", about: [node.text], text,
                advice: "to take it out instead of adding it, run `\(command)`")
            : NodeProblem(
                .other, kind: "lostBrokerCounted.withQueues", about: [node.text],
                "\(text) and still has queues",
                advice:
                    "add it, because taking it out would delete these queues with their bindings")
        problem.awaited = [node]
        return problem
    }
}
