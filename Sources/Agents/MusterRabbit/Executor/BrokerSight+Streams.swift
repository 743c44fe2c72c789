internal import MusterModel

// A person has to know which streams have lost a replica that no broker can take.

extension BrokerSight {
    /// How long a loss is named if every broker has a replica, so that nobody can repair it.
    private static let lossAgeMax = Duration.seconds(24 * 60 * 60)
    /// The room for names in the text of a problem.
    private static let namesBytesMax = 300

    /// The streams that have lost a replica with a removed broker, and have not got another one.
    var problemsOfLosses: [NodeProblem] {
        let short = streams.filter { $0.nodes.count < $0.replicasBeforeLoss }
            .filter { $0.nodes.count < nodes.count || $0.lossAge < Self.lossAgeMax }
        return Set(short.compactMap(\.lost)).sorted().map { gone in
            NodeProblem(
                .other, kind: "streamReplicasLost", about: [gone.text],
                "these streams have lost their replica on the removed broker \(gone): "
                    + Self.names(short.filter { $0.lost == gone }),
                advice:
                    "add a broker, or run `rabbitmq-streams add_replica STREAM BROKER` with one "
                    + "that has none")
        }
    }

    private static func names(_ streams: [Stream]) -> String {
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
