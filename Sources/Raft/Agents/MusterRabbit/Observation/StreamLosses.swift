internal import MusterModel
internal import MusterWire

/// Which streams have lost a replica with a removed broker, and which brokers can take their place?
struct StreamLosses {
    let probe: BrokerProbe

    /// How long a loss is named if every broker has a replica, so that nobody can repair it.
    private static let lossAgeMax = Duration.seconds(24 * 60 * 60)
    /// The room for names in the text of a problem.
    private static let namesBytesMax = 300

    /// For each removed broker, a repair if a replica can be replaced, or else a problem for a person.
    var care: DepartedBrokers.Care {
        let (sight, takers) = (probe.sight, takers)
        let marked = sight.streams.filter { $0.lost != nil }
        let short = marked.filter { $0.nodes.count < $0.replicasBeforeLoss }
            .filter { $0.nodes.count < sight.nodes.count || $0.lossAge < Self.lossAgeMax }
        var care = DepartedBrokers.Care()
        for gone in Set(short.compactMap(\.lost)).sorted() {
            let streams = short.filter { $0.lost == gone }
            let isRepairable = streams.contains { !takers.allSatisfy($0.nodes.contains) }
            let problem = Self.problem(of: streams, on: gone, isRepairable: isRepairable)
            if isRepairable {
                care.repairs.append(
                    BrokerRepair(action: .replaceReplicas(on: takers), announcement: problem))
            } else {
                care.problems.append(problem)
            }
        }
        // A repair ends these losses too, and the broker does only one of both at a time.
        if care.repairs.isEmpty, marked.contains(where: { $0.nodes.count >= $0.replicasBeforeLoss })
        {
            care.note = .endOfLosses
        }
        return care
    }

    /// A broker without quorum queues may be drained, so it gets no streams either.
    private var takers: [NodeID] {
        probe.roster.values.filter { record in
            record.isActive && record.hasQueue && record.removalDue == nil
                && !record.problems.contains(where: \.code.isTrouble)
        }.map(\.node)
    }

    private static func problem(
        of streams: [BrokerSight.Stream], on gone: NodeID, isRepairable: Bool
    ) -> NodeProblem {
        let text =
            "these streams have lost their replica on the removed broker \(gone): \(names(streams))"
        let byHand = "run `rabbitmq-streams add_replica STREAM BROKER` with"
        return isRepairable
            ? NodeProblem(
                .other, kind: "streamReplicasLost.beingReplaced", about: [gone.text],
                "\(text). This agent gives them another one",
                advice: "wait; if the list gets no shorter, \(byHand) a broker that has none")
            : NodeProblem(
                .other, kind: "streamReplicasLost", about: [gone.text], text,
                advice: "add a broker, or \(byHand) one that has none")
    }

    private static func names(_ streams: [BrokerSight.Stream]) -> String {
        var (named, room) = ([String](), namesBytesMax)
        for name in streams.map(\.name.group).sorted() {
            room -= name.text.utf8.count + 2
            if room < 0 {
                named.append("and others (see `rabbitmqctl list_queues name type members`)")
                break
            }
            named.append(name.text)
        }
        return named.joined(separator: ", ")
    }
}
