import MusterCommandLine
import MusterCore
import MusterModel
import MusterVerdicts
import MusterViews

/// A text that the program prints in a situation.
struct PrintedText {
    /// A command in the text.
    struct Line {
        let command: String
        /// The command that has to end before this one.
        var before: String?
        /// Whether the text first demands something that is not a command.
        var isLater = false
    }

    let text: String
    /// The situation.
    var world: ScriptWorld
    /// The refused request that the text is about.
    var refused: (request: Request, code: Refusal.Code)?
    /// Whether it is printed until a person helps.
    var isLasting = false

    init(_ text: String, in world: ScriptWorld) {
        self.text = text
        self.world = world
    }

    /// The commands in backticks. A placeholder is for a name that only the reader knows.
    var commands: [Line] {
        var found: [Line] = []
        var end = text.startIndex
        for match in text.matches(of: /`(muster [^`]+)`/) {
            let words = text[end..<match.range.lowerBound]
            end = match.range.upperBound
            var line = Line(command: String(match.output.1))
            if words.hasSuffix("then ") { line.before = found.last?.command }
            line.isLater = words.contains("then ") && line.before == nil
            if !line.command.contains(" NODE") { found.append(line) }
        }
        return found
    }

    // MARK: Texts of a situation

    /// What `status` lists, and the first line of `why` for each node.
    static func lasting(in world: ScriptWorld) -> [PrintedText] {
        let state = world.state
        let found = ClusterProblems(of: state, world.evidence, now: world.now, isAlone: false)

        let advice = state.problemAdvice(evidence: world.evidence, at: world.now)
        let headlines = state.allNodes.map {
            Messages.headline(of: $0, state, advice, in: state.id)
        }
        return (found.problems.map(\.sentence) + headlines).map {
            var text = PrintedText($0, in: world)
            text.isLasting = true
            return text
        }
    }

    /// What a dry run of the request prints, and the request itself.
    static func answer(to action: Request.Action, in world: ScriptWorld) -> [PrintedText] {
        let request = request(action, id: "asked")
        let outcome = RequestOutcome.dryRun(
            request, world.state, world.evidence, at: world.now, namesCluster: true)
        guard case .object(let members)? = outcome.resultValue else { return [] }
        return members.flatMap { member in
            texts(in: member.value).map { text in
                var printed = PrintedText(text, in: world)
                // Events are written as if they had happened.
                if member.name == "events", !printed.commands.isEmpty {
                    printed.world.take(.request(request))
                }
                if outcome.word == .rejected {
                    printed.refused = outcome.refusal.map { (request, $0.code) }
                }
                return printed
            }
        }
    }

    private static func texts(in value: ResultValue) -> [String] {
        switch value {
        case .object(let members): members.flatMap { texts(in: $0.value) }
        case .array(let values): values.flatMap(texts)
        case .text(let text): [text]
        case .id, .number, .flag, .time, .duration: []
        }
    }

    private static func request(
        _ action: Request.Action, _ overrides: [Request.Override] = [], id: String
    ) -> Request {
        Request(
            id: RequestID(unchecked: id), principal: Principal(unchecked: "ann"), reason: "test",
            validFor: .seconds(60), onlyAt: nil, overrides: overrides, action: action)
    }

    // MARK: Following the advice

    /// What goes wrong if a person follows the advice; nil if it helps.
    ///
    /// - Parameter earlier: the requests of the command that has to end before.
    func problem(
        following request: Request, after earlier: [Request], _ line: Line
    ) -> String? {
        var world = world
        for first in earlier {
            _ = Self.refusal(of: first, id: "before", in: &world)
            world.wait(.seconds(60))
        }
        let end = Self.refusal(of: request, id: "advised", in: &world)
        if let end { return "\(line.command): refused: \(end.sentence)" }
        if line.isLater || line.before != nil { return nil }
        if isLasting {
            let isSame = Self.lasting(in: world).contains { $0.text == text }
            return isSame ? "\(line.command): nothing has changed afterwards" : nil
        }
        guard let refused, request.isPreparation else { return nil }
        let again = Self.refusal(of: refused.request, id: "again", in: &world)
        return again?.code == refused.code
            ? "\(line.command): the request is refused for the same reason afterwards" : nil
    }

    private static func refusal(
        of asked: Request, id: String, in world: inout ScriptWorld
    ) -> Refusal? {
        world.take(.request(request(asked.action, asked.overrides, id: id)))
        let record = world.state.requests.last { $0.id.text == id }
        if case .rejected(let refusal)? = record?.outcome { return refusal }
        return nil
    }
}

extension Request {
    /// Whether another request is sent again after it.
    fileprivate var isPreparation: Bool {
        switch action {
        case .configure, .adopt, .release, .resume: true
        default: false
        }
    }
}
