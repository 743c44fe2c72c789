import MusterListSimulation

/// The results of a step of a script: what services and operators have learned since the last step.
///
/// It has no ids, numbers of decisions or times, and no repetitions. So it depends only on the rules.
struct StepReport {
    private(set) var clusters: [String] = []
    /// Whether the lines about nodes and copies have all that a service can read.
    var isDetailed = false
    private var requests: [(id: String, title: String, cluster: String)] = []
    /// The last line about each command, node, list and request.
    private var reported: [String: String] = [:]

    mutating func follow(cluster: String) {
        if !clusters.contains(cluster) { clusters.append(cluster) }
    }

    mutating func follow(request id: String, title: String, in cluster: String) {
        requests.append((id, title, cluster))
    }

    /// For each cluster: the new outcomes, the new commands, the changed nodes, and the list if it has changed.
    mutating func news(on stage: ListStage) async throws -> [String] {
        let outcomes = try await JournalAnswers(stage.log).outcomes
        var news: [String] = []
        for cluster in clusters {
            func note(_ subject: String, _ line: String) {
                guard reported.updateValue(line, forKey: "\(cluster) \(subject)") != line else {
                    return
                }
                news.append(cluster == "orders" ? line : "[\(cluster)] \(line)")
            }
            for request in requests where request.cluster == cluster {
                guard let outcome = outcomes[request.id] else { continue }
                note("request \(request.id)", "request \(request.title): \(Self.words(outcome))")
            }
            let list = stage.published(cluster)
            for command in Self.ordered(list) {
                note("command \(command.id)", command.meaning + details(of: command))
            }
            for (name, node) in list.nodes.sorted(by: { $0.key < $1.key }) {
                note(
                    "node \(name)",
                    "\(name): "
                        + (list.forgotten.contains(name)
                            ? "forgotten" : node.meaning + details(of: node)))
            }
            guard list.version > 0 else { continue }
            let members = list.members.map(\.node).filter { !list.forgotten.contains($0) }
            note("list", (["list \(list.version):"] + members).joined(separator: " "))
        }
        return news
    }

    private func details(of command: PublishedCommand) -> String {
        guard isDetailed, command.action == "syncGroup" else { return "" }
        return command.mayOverwrite ? ", overwrites" : ", overwrites nothing"
    }

    private func details(of node: PublishedNode) -> String {
        guard isDetailed else { return "" }
        let rival = node.rival.map {
            (node.isRivalRefused ? "refused rival" : "waiting rival")
                + ($0.address.map { " at \($0)" } ?? "")
        }
        let labels = node.labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        let parts = labels + [node.notReady.map { "not ready (\($0))" } ?? "ready", rival]
        return parts.compactMap { $0.map { ", " + $0 } }.joined()
    }

    /// A repeated append can change the order on the topic. So announcements come by version, and then copies by node.
    private static func ordered(_ list: PublishedList) -> [PublishedCommand] {
        list.announcements
            + list.distinctCommands.filter { $0.version == nil }.sorted { $0.node < $1.node }
    }

    private static func words(_ outcome: JournalAnswers.Outcome) -> String {
        switch outcome {
        case .accepted: "accepted"
        case .completed: "completed"
        case .rejected(let code): "rejected (\(code))"
        case .failed(let code): "failed (\(code))"
        }
    }
}
