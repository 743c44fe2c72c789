internal import MusterCommandLine
internal import MusterCore
internal import MusterModel

/// A symptom in words: what is the matter, and what to do about it.
struct Wording: Sendable {
    var cause: String
    var steps: [Remedy]
    /// More about the symptom, for a finding of which it is the cause; nil if there is nothing to add.
    var detail: String?
    /// What is at risk, if the risk of the symptom's code does not fit.
    var risk: String?

    init(_ cause: String, _ steps: [Remedy] = [], detail: String? = nil) {
        self.detail = detail
        self.cause = cause
        self.steps = steps
    }

    static let newNode =
        "A new node is a machine with an empty data directory on which Muster's agent runs under a new name"

    /// A step that can lose writes keeps its warning.
    var sentence: String {
        let steps = steps.map { $0.rank == .lastResort ? $0.instruction : $0.sentence }
        return ([cause] + steps).joined(separator: "; ")
    }
}

/// One thing that an operator can do: a command of Muster, or work on a machine.
struct Remedy: Sendable, ExpressibleByStringInterpolation {
    let sentence: String
    /// The command in the sentence; nil for work on a machine.
    private(set) var command: String?
    /// Whether it helps only as long as the cause of its symptom is unknown.
    private(set) var isGuess = false

    private(set) var rank = Rank.ordinary

    /// The order of the steps in a finding.
    enum Rank: Comparable, Sendable {
        /// It prevents an outage.
        case urgent
        case ordinary
        /// It can lose writes.
        case lastResort
    }

    /// Where or when to do it; nil if the sentence says that.
    private var circumstance: String?

    /// What a reader has to know about the command, such as the price of an override; nil if there is nothing.
    private var remark: String?

    /// The sentence for a line of its own, where it does not follow its cause.
    var instruction: String {
        (circumstance.map { "\($0): \(sentence)" } ?? sentence) + (remark.map { "; \($0)" } ?? "")
    }

    init(stringLiteral sentence: String) { self.sentence = sentence }

    /// - Parameter lead: the words before the command.
    init(_ lead: String, _ command: CommandText) {
        sentence = "\(lead) `\(command)`"
        self.command = command.description
    }

    /// Several symptoms of one finding may have this step. Equal words make it appear once.
    static let mountEarlierDisk: Remedy =
        "if its earlier disk still exists, stop the server and the agent, mount it, and start both"

    /// - Parameter cluster: the cluster that the commands have to name; nil: none.
    static func requests(_ advice: [Advice], in cluster: ClusterID?) -> [Remedy] {
        advice.map {
            var remedy = Remedy(
                "to \($0.purpose), run", CommandText($0, of: cluster))
            if $0.overrides.contains(.belowFloor) {
                remedy.remark =
                    "that leaves fewer voters than the policy wants, so prefer any other step"
            } else if case .replace(let node, let successor) = $0.action, node == successor {
                remedy.remark = "the name stands twice, because the node takes its own place"
            }
            return remedy
        }
    }

    /// Muster grants no permit while it does not know the members, so the person has to check the majority.
    static let newElection: Remedy =
        "if the engine's own tools show that the other voters are a working majority, restart the server of its leader"

    static func guess(_ sentence: String) -> Remedy {
        var remedy = Remedy(stringLiteral: sentence)
        remedy.isGuess = true
        return remedy
    }

    func prefixed(by circumstance: String) -> Remedy {
        var remedy = self
        remedy.circumstance = circumstance
        return remedy
    }

    func remarking(_ remark: String) -> Remedy {
        var remedy = self
        remedy.remark = remark
        return remedy
    }

    /// The same request as the alternative to a node's return. Other steps stay as they are.
    func unlessReturning(_ node: NodeID) -> Remedy {
        command == nil || circumstance != nil ? self : prefixed(by: "if \(node) does not return")
    }

    var asUrgent: Remedy {
        var remedy = self
        remedy.rank = .urgent
        return remedy
    }

    var asLastResort: Remedy {
        var remedy = prefixed(by: "only as a last resort, because it can lose writes")
        remedy.rank = .lastResort
        return remedy
    }

    /// Empty without nodes.
    static func checkingServers(of nodes: [NodeID]) -> [Remedy] {
        nodes.isEmpty
            ? [] : [guess("check the server\(nodes.count == 1 ? "" : "s") of \(nodes.spaced)")]
    }
}

extension Remedy: ResultObject {
    static let form = ResultForm<Remedy>([
        .init("sentence", "what to do, and when") { $0.instruction },
        .init("command", "the command in that sentence; absent: it is work on a machine") {
            $0.command
        },
    ])
}

extension [NodeID] {
    /// The names, with spaces between them.
    var spaced: String { map(\.text).joined(separator: " ") }
}
