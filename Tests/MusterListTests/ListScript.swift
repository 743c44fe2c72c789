import MusterListSimulation
import MusterLog
import MusterModel

/// Plays a script on a `ListStage`. A step consists of lines, `----`, and the results up to an empty line.
///
/// | line | effect |
/// |---|---|
/// | `nodeUp n1 n2 blank=true` | an event for each node. Also the other events, and `heartbeat` |
/// | `members n1 n2` | these nodes join one after another. The results up to here are left out |
/// | `raftNodeUp n1` | the `nodeUp` of an agent with a Raft group |
/// | `configure removalDelay=60s` | the request, with these members of the policy |
/// | `request remove n1 overrides=protected` | any other request. `approve` takes the node of the proposal |
/// | `cluster shop` | later lines are about this cluster instead of `orders` |
/// | `wait 5m` | time passes. Each other line takes a twentieth of a second |
/// | `beating n1 n2` | from now on, these nodes send a heartbeat every three seconds of a `wait` |
/// | `alsoBeating n1 store=a` | so does this one, with these fields. `silent n1 store=a` ends that |
/// | `detailed` | from now on, the results also have readiness, rivals, labels and `overwrite` |
/// | `start m2`, `stop m1`, `crash m1`, `crash m1 after=2` | `m1` runs at first; `after` counts appends |
/// | `owners m1 m2` | tells these managers to work on all partitions, and tells the others nothing |
/// | `split m1 m2` | gives each of them one of the two partitions |
/// | `freeze m1 30s`, `cut m1 30s` | the process stands still, or does not reach the log |
/// | `append journal lost times=2` | the `AppendFate` of the next appends to a topic |
/// | `outage 30s` | nobody reaches the log; `wait` lets that time pass |
/// | `backup`, `restore` | the second continues on a new log, with a new `m1` |
///
/// `NAME=VALUE` is a field of the data, with these exceptions: `id` is the id of the CloudEvent,
/// `partition=other` avoids the cluster's partition, `store=a` repeats its digit, `labels=tier:gold` is one label, and `command=2`
/// names the node's second `syncGroup`.
final class ListScript {
    struct Mistake: Error, CustomStringConvertible {
        let description: String
    }

    private let stage = ListStage(ListStage.Options())
    private var report = StepReport()
    private var cluster = "orders"
    private var beating: [(cluster: String, node: String, line: ScriptLine)] = []
    private var fates: [String: [AppendFate]] = [:]
    private var backup: ScriptBackup?
    private var isRestored = false
    private var inputCount = 0

    /// - Returns: the script with the actual results.
    /// - Throws: also if a judge objects to the topics or the journal at the end.
    func run(_ script: String) async throws -> String {
        stage.fate = { [unowned self] in fates[$0.name]?.popLast() ?? .written }
        try await startFirstManager()
        var (output, isInResults) = ([String](), false)
        for line in script.split(separator: "\n", omittingEmptySubsequences: false) {
            if isInResults && !line.isEmpty { continue }
            output.append(String(line))
            isInResults = line == "----"
            if isInResults {
                output += try await report.news(on: stage)
            } else if !line.isEmpty && !line.hasPrefix("#") {
                try await perform(ScriptLine(line))
                try stage.wait(.milliseconds(50))
            }
        }
        guard fates.values.allSatisfy(\.isEmpty) else {
            throw Mistake(description: "no append has met these fates: \(fates)")
        }
        // The versions of a restored list do not begin at 1.
        for cluster in report.clusters where !isRestored {
            try VersionJudge.judgeCommands(stage.published(cluster))
            try VersionJudge.judgeMembers(stage.published(cluster))
        }
        try await JournalJudge.judge(stage.log)
        try await ExcerptCheck.check(stage.log)
        return output.joined(separator: "\n")
    }

    private func perform(_ line: ScriptLine) async throws {
        switch line.verb {
        case "nodeUp", "nodeDown", "nodeLeaving", "synced", "syncFailed", "heartbeat", "raftNodeUp",
            "nodeReady", "nodeUnready":
            for node in line.words { try publish(line, node) }
        case "members": try await join(line)
        case "configure": try request("configure", line, ["policy": .object(line.fields)])
        case "request": try await request(line)
        case "cluster": cluster = try line.word(0)
        case "wait": try wait(line.duration(0))
        case "beating":
            beating =
                beating.filter { $0.cluster != cluster } + line.words.map { (cluster, $0, line) }
        case "alsoBeating": beating += line.words.map { (cluster, $0, line) }
        case "silent":
            beating.removeAll { line.words.contains($0.node) && $0.line.options == line.options }
        case "detailed": report.isDetailed = true
        case "start": try await stage.startManager(line.manager(0))
        case "stop": stage.stopManager(try line.manager(0))
        case "crash": stage.crashManager(try line.manager(0), afterAppends: line.number("after"))
        case "owners":
            for place in line.words.indices { stage.assign([0, 1], to: try line.manager(place)) }
        case "split":
            for place in 0..<2 { stage.assign([Int32(place)], to: try line.manager(place)) }
        case "freeze": try stage.pauseManager(line.manager(0), for: line.duration(1))
        case "cut": try stage.cutManager(line.manager(0), for: line.duration(1))
        case "append":
            guard let fate = AppendFate(rawValue: try line.word(1)) else { throw line.mistake }
            fates[try line.word(0)] = Array(repeating: fate, count: line.number("times") ?? 1)
        case "outage": stage.logAwayUntil = stage.now + (try line.duration(0))
        case "backup": backup = try await ScriptBackup(of: stage)
        case "restore":
            guard let backup else { throw line.mistake }
            stage.replaceLog(with: try await backup.restoredRecords(at: stage.now))
            isRestored = true
            try await startFirstManager()
        default: throw line.mistake
        }
    }

    private func startFirstManager() async throws {
        try await stage.startManager(1)
        stage.assign([0, 1], to: 1)
        try stage.wait(.milliseconds(50))
    }

    private func wait(_ duration: Duration) throws {
        var left = duration
        while left > .zero {
            let step = beating.isEmpty ? left : min(left, .seconds(3))
            try stage.wait(step)
            left -= step
            for (cluster, node, line) in beating where !stage.isLogAway {
                try stage.append(
                    ListInput(event: "heartbeat", of: node, in: cluster, id: nextID(), line.fields))
            }
        }
    }

    // MARK: Inputs

    private func join(_ line: ScriptLine) async throws {
        for node in line.words {
            try publish(ScriptLine("nodeUp"), node)
            if node != line.words.first { try publish(ScriptLine("synced"), node) }
        }
        guard stage.published(cluster).members.map(\.node) == line.words else { throw line.mistake }
        _ = try await report.news(on: stage)
    }

    private func publish(_ line: ScriptLine, _ node: String) throws {
        var fields = line.fields
        if let number = line.number("command") {
            let copies = stage.published(cluster).distinctCommands.filter {
                $0.action == "syncGroup" && $0.node == node
            }
            guard copies.indices.contains(number - 1) else { throw line.mistake }
            fields["command"] = .text(copies[number - 1].id)
        }
        let isRaft = line.verb == "raftNodeUp"
        if isRaft { fields.merge(Self.raftFields) { own, _ in own } }
        let event = ListInput(
            event: isRaft ? "nodeUp" : line.verb, of: node, in: cluster,
            id: line.options["id"] ?? nextID(), fields)
        try append(event, line)
        try stage.wait(.milliseconds(20))
    }

    private func request(_ line: ScriptLine) async throws {
        let (action, node) = (try line.word(0), line.words.dropFirst().first)
        var fields = line.fields
        if action == "approve" {
            let proposal = try await JournalAnswers(stage.log).proposals.last {
                $0.cluster == cluster && $0.node == node
            }
            guard let proposal else { throw line.mistake }
            fields["proposal"] = .text(proposal.number)
        } else {
            fields["node"] = node.map(ListInput.Value.text)
        }
        if action == "add" { fields["role"] = .text("voter") }
        try request(line.words.joined(separator: " "), line, fields)
    }

    /// - Parameter title: the action, and its node if it has one.
    private func request(_ title: String, _ line: ScriptLine, _ fields: [String: ListInput.Value])
        throws
    {
        let (action, id) = (String(title.prefix { $0 != " " }), line.options["id"] ?? nextID())
        report.follow(request: id, title: title, in: cluster)
        try append(ListInput(request: action, in: cluster, id: id, fields), line)
    }

    private func append(_ input: ListInput, _ line: ScriptLine) throws {
        if stage.isLogAway { throw line.mistake }
        report.follow(cluster: cluster)
        try stage.append(input, toOtherPartition: line.options["partition"] == "other")
    }

    private func nextID() -> String {
        inputCount += 1
        return "input-\(inputCount)"
    }

    private static var raftFields: [String: ListInput.Value] {
        let capabilities: [String: ListInput.Value] = [
            "startsAfterAdd": .flag(false), "seed": .text("raft"), "learnersMax": .number(1),
            "demote": .flag(false), "transfer": .flag(true), "selfPromotes": .flag(false),
            "addNeedsAllVoters": .flag(false), "copyStopsWrites": .flag(false),
            "configurationVersion": .text("index"),
        ]
        return [
            "store": .text(String(repeating: "e", count: 32)), "start": .number(1),
            "boot": .text(String(repeating: "f", count: 32)), "role": .text("voter"),
            "blank": .flag(true), "groupsVersion": .number(1),
            "groups": .list([
                .object(["group": .text("g1"), "capabilities": .object(capabilities)])
            ]),
        ]
    }
}
