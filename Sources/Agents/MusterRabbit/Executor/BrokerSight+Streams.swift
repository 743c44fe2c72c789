internal import MusterModel

// Muster does not move the replicas of streams, so a person has to know which ones leave with a broker.

extension BrokerSight {
    /// How long a loss is named if every broker has a replica, so that nobody can repair it.
    private static let lossAgeMax = Duration.seconds(24 * 60 * 60)
    /// The room for names in the text of a problem.
    private static let namesBytesMax = 300

    /// The streams and classic queues with a replica on this broker.
    func protectedGroups(of own: NodeID) -> [ProtectedGroups] {
        let running = Set(connected + [own])
        let replicated = streams.filter { $0.nodes.contains(own) }.map { stream in
            let current = running.subtracting(stream.lagging)
            return GroupKind.stream.group(
                stream.name, copies: stream.nodes.filter(current.contains),
                behind: stream.nodes.filter { !current.contains($0) })
        }
        return replicated + classics.map(\.protected)
    }

    /// The streams that have lost a replica with a removed broker, and have not got another one.
    var problemsOfLosses: [NodeProblem] {
        let short = streams.filter { $0.nodes.count < nodes.count || $0.lossAge < Self.lossAgeMax }
        return Set(short.compactMap(\.lost)).sorted().map { gone in
            NodeProblem(
                .other,
                "these streams have lost their replica on the removed broker \(gone): "
                    + Self.names(short.filter { $0.lost == gone }),
                advice:
                    "run `rabbitmq-streams add_replica STREAM BROKER` with a broker that has none"
            )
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
