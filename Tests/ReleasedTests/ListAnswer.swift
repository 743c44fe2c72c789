import Foundation
import Testing

/// What users rely on in an answer about a member list.
///
/// It leaves out sentences, the hash of the state, and the fields that only Raft clusters need.
struct ListAnswer {
    /// The paths of the compared values, by the first words of the command.
    private static let paths: [String: [String]] = [
        "clusters": under("clusters", counts),
        "status": under("clusters", counts + " health") + under("findings", "code nodes"),
        "replay": under("clusters", "cluster seq at head"),
        "verify": ["/verdict"] + under("clusters", "cluster seq head"),
        "nodes": under(
            "nodes",
            """
            node membership memberSince status statusSince synced source removal removalDue \
            heldUntil refusal/code role address zone store start
            """),
        "members": under(
            "members",
            """
            node role from to cause requester reason decision endCause endRequester endReason \
            endDecision
            """) + under("gaps", "from until"),
        "removals": under("removals", "node cause phase since due proposal blocked/code"),
        "proposals": under("proposals", "proposal rule node since withheld/code"),
        "policy": """
        membership liveness sync join removal replacement joinPolicy listed heartbeatInterval \
        lease removalDelay concurrentSyncsMax concurrentSyncsPerSourceMax attemptsMax copyLimit \
        backoffMin backoffMax stallRetry
        """.split(separator: " ").map { "/\($0)" },
        "topics commands": under("commands", "action node source version id address"),
        "topics members": under("nodes", "node membership status synced version address"),
    ]
    private static let counts =
        "cluster nodes members up listVersion removals proposals pausedUntil seq hash"

    private static func under(_ list: String, _ names: String) -> [String] {
        names.split(separator: " ").map { "/\(list)/\($0)" }
    }

    let words: [String]
    /// The exit code, and a line for each value, such as `/nodes[0]/status = up`.
    let lines: Set<String>

    /// Runs the program with these words.
    init(to words: [String], by program: Program) async throws {
        // This is the step of the changelog for auditors.
        let step = words.first == "verify" ? ["--accept-earlier-rules"] : []
        let run = await program(words + step + ["-o", "json"])
        try self.init(words, code: Int(run.code), result: Answer.parse(run.out))
    }

    /// Reads a recorded answer.
    init(line: Data) throws {
        let object = try #require(JSONSerialization.jsonObject(with: line) as? [String: Any])
        let words = try #require(object["ask"] as? [String])
        var result = try #require(object["result"])
        if words == ["status", "--cluster", "last-copy"] { result = try Self.asOutage(result) }
        if words.first == "members", ["copies", "no-data", "proposing"].contains(words.last) {
            result = try Self.asReportedDown(result, in: "members", field: "endCause")
        }
        if words.first == "removals", !["heartbeats", "most-silent"].contains(words.last) {
            result = try Self.asReportedDown(result, in: "removals", field: "cause")
        }
        try self.init(words, code: #require(object["code"] as? Int), result: result)
    }

    /// The frozen list `last-copy` has no ready member. That is an outage now, as the changelog says.
    private static func asOutage(_ recorded: Any) throws -> Any {
        var status = try #require(recorded as? [String: Any])
        var clusters = try #require(status["clusters"] as? [[String: Any]])
        let findings = try #require(status["findings"] as? [[String: Any]])
        clusters[0]["health"] = "lost"
        status["clusters"] = clusters
        status["findings"] = [["code": "noReadyMember", "nodes": ["n1"]]] + findings
        return status
    }

    /// In these frozen lists, events have made the members down. Their removals have that cause now, as the
    /// changelog says.
    private static func asReportedDown(_ recorded: Any, in list: String, field: String) throws
        -> Any
    {
        var answer = try #require(recorded as? [String: Any])
        var rows = try #require(answer[list] as? [[String: Any]])
        for index in rows.indices where rows[index][field] as? String == "silence" {
            rows[index][field] = "nodeDown"
        }
        answer[list] = rows
        return answer
    }

    private init(_ words: [String], code: Int, result: Any) throws {
        let command = words.prefix { !$0.hasPrefix("-") }.joined(separator: " ")
        let paths = try #require(Self.paths[command])
        func lines(of value: Any, path: String, place: String) -> [String] {
            switch value {
            case let object as [String: Any]:
                object.flatMap { lines(of: $1, path: "\(path)/\($0)", place: "\(place)/\($0)") }
            case let list as [Any]:
                list.enumerated().flatMap { lines(of: $1, path: path, place: "\(place)[\($0)]") }
            // The chain is also intact if this version would make a decision in another way.
            case "intact, see below" as String: lines(of: "intact", path: path, place: place)
            default: paths.contains(path) ? ["\(place) = \(value)"] : []
            }
        }
        self.words = words
        self.lines = Set(["exit code \(code)"] + lines(of: result, path: "", place: ""))
    }

    /// The values that only one of the answers has.
    func differences(from earlier: ListAnswer) -> [String] {
        earlier.lines.subtracting(lines).sorted().map { "was: \($0)" }
            + lines.subtracting(earlier.lines).sorted().map { "is: \($0)" }
    }
}
