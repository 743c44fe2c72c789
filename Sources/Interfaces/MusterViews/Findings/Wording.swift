internal import MusterCommandLine
internal import MusterCore
internal import MusterModel

/// A symptom in words: what is the matter, and what to do about it.
struct Wording: Sendable {
    var cause: String
    var steps: [Remedy]
    /// More about the symptom, for a finding of which it is the cause; nil if there is nothing to add.
    var detail: String?

    init(_ cause: String, _ steps: [Remedy] = [], detail: String? = nil) {
        self.detail = detail
        self.cause = cause
        self.steps = steps
    }

    static let newNode =
        "A new node is a machine with an empty data directory on which Muster's agent runs under a new name"

    var sentence: String { ([cause] + steps.map(\.sentence)).joined(separator: "; ") }
}

/// One thing that an operator can do: a command of Muster, or work on a machine.
struct Remedy: Sendable, ExpressibleByStringInterpolation {
    let sentence: String
    /// The command in the sentence; nil for work on a machine.
    private(set) var command: String?
    /// Whether it helps only as long as the cause of its symptom is unknown.
    private(set) var isGuess = false

    /// Whether it can lose writes, so that every other step comes first.
    private(set) var isLastResort = false

    /// Where or when to do it; nil if the sentence says that.
    private var circumstance: String?

    /// The sentence for a line of its own, where it does not follow its cause.
    var instruction: String { circumstance.map { "\($0): \(sentence)" } ?? sentence }

    init(stringLiteral sentence: String) { self.sentence = sentence }

    /// - Parameter lead: the words before the command.
    init(_ lead: String, _ command: CommandText) {
        sentence = "\(lead) `\(command)`"
        self.command = command.description
    }

    /// - Parameter cluster: the cluster that the commands have to name; nil: none.
    static func requests(_ advice: [Advice], in cluster: ClusterID?) -> [Remedy] {
        advice.map {
            Remedy(
                "to \($0.purpose), run",
                CommandText(
                    $0.action, overrides: $0.overrides, riskedGroups: $0.riskedGroups, of: cluster))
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

    var asLastResort: Remedy {
        var remedy = prefixed(by: "only as a last resort, because it can lose writes")
        remedy.isLastResort = true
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
