internal import MusterModel
internal import MusterWire

/// One question to the optional program `checkStop`: may this server go away now?
///
/// The program agrees with the exit code 0, and may then print harms. It refuses with 78 or 75, and
/// says with 69 that the server is down or cut off. Any other end is no answer. That forbids the stop
/// of a server that runs. It must not keep a dead one in its group, however, and a careless program
/// fails exactly when it meets a dead server. So an observation decides what its failure means.
///
/// If the engine has protected groups, no member is removed without an answer. A dead server may have
/// the last copy of a group that no report has named yet, and only this program can know of it.
struct StopCheck {
    var outage: PlannedOutage
    var known: Surroundings

    static let name = "checkStop"
    /// A request for a permit waits for the answer, and so do the agent's observations.
    static let timeMax = Duration.seconds(15)
    /// A member that its leader has not heard for so long is down or cut off.
    private static let silence = Duration.seconds(5)

    /// The variables that tell the program which server goes, and how.
    var variables: [String] {
        let work = outage.work
        let id =
            work?.memberID ?? Surroundings.id(inName: outage.node)
            ?? known.ids[outage.node]?.last { $0.store == store }?.id
        let values: [(String, String?)] = [
            ("MUSTER_ACTION", Self.name), ("MUSTER_STOP", work?.command.action.name ?? "restart"),
            ("MUSTER_NODE", outage.node.text), ("MUSTER_STORE", store.map { "\($0)" }),
            ("MUSTER_ID", id), ("MUSTER_GROUP", work?.command.group?.text),
            ("MUSTER_ADDRESS", work?.address ?? known.members[outage.node]),
        ]
        return values.flatMap { name, value in value.map { HookCall.variable(name, $0) } ?? [] }
            + HookCall.list(known.members.isEmpty ? work?.members ?? SortedMap() : known.members)
    }

    private var store: StoreID? { outage.work?.command.store ?? known.own?.store }

    /// The answer of the program.
    ///
    /// - Throws: why its run is no answer, as a part of a sentence after its name.
    static func answer(
        _ end: HookRun.End, output: String, errors: String, limit: Duration
    ) throws(LocalProblem) -> EngineCheck {
        let said = errors.split(whereSeparator: \.isNewline).joined(separator: "; ")
        switch end {
        case .exited(0): return .answered(try harms(in: output))
        case .exited(75), .exited(78):
            return .refused(said.isEmpty ? "the hook \(name) gives no reason" : said)
        case .exited(69):
            return .unavailable(said.isEmpty ? "the hook \(name) cannot ask the engine" : said)
        case .exited, .signalled, .timedOut, .endless, .flooded, .abandoned, .notStarted:
            throw LocalProblem(end.sentence(limit: limit) + (said.isEmpty ? "" : ": \(said)"))
        }
    }

    private static func harms(in output: String) throws(LocalProblem) -> [Harm] {
        if output.allSatisfy(\.isWhitespace) { return [] }
        do throws(JSONReadError) {
            let stated = try JSONReader().read(Array(output.utf8), .input) {
                root throws(JSONReadError) -> [StatedHarm] in
                var object = try root.object()
                // A misspelt member must not pass for an agreement.
                return try [StatedHarm](reading: object.required("harms"))
            }
            return stated.map(\.harm)
        } catch {
            throw LocalProblem("prints no answer: \(error); right is, for example, \(example)")
        }
    }

    private static let example =
        #"{"harms":[{"effect":"majority","kind":"stream","names":["orders"]}]}"#

    /// The result if the program has given no answer.
    ///
    /// - Parameters:
    ///   - seen: a new observation of the agent's node; nil if it has failed too.
    ///   - hasCopies: whether the engine reports protected groups.
    func result(after failure: String, seen: NodeObservation?, hasCopies: Bool) -> EngineCheck {
        if hasCopies, outage.work?.command.action == .removeMember { return .refused(failure) }
        return isDown(in: seen)
            ? .unavailable("the server of \(outage.node) is down or cut off, and \(failure)")
            : .refused(failure)
    }

    private func isDown(in seen: NodeObservation?) -> Bool {
        if let command = outage.work?.command, command.action == .removeMember {
            let view = seen?.groups.first { $0.group == command.group }?.view
            return view.map { isOutOfContact(command, in: $0) } ?? false
        }
        // A server that hangs has to be stopped, once it has left its groups.
        guard let seen else { return !outage.isRestart }
        return !seen.showsWorkingServer
    }

    private func isOutOfContact(_ command: Command, in view: LeaderView) -> Bool {
        if view.missing[.contactAge] { return known.serving[command.node] != command.store }
        let age = view.members.first { $0.member.node == command.node }?.contactAge
        return age.map { $0 > Self.silence } ?? true
    }
}

/// A harm as the program `checkStop` prints it.
private struct StatedHarm: WireObject {
    var effect = Effect.majority
    var kind = ""
    var names: [String] = []
    var count: UInt32?

    /// The words of the hooks' contract.
    enum Effect: String, CaseIterable, WireWord {
        case majority, shortage, loss, pause

        static let words = JSONWords<Self>()
    }

    static var zero: Self { Self() }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("effect", &effect, "What happens to the groups.")
        try field("kind", &kind, default: "", "What the engine calls such a group.")
        try field("names", &names, default: [], "Their names; absent if there is only one.")
        try field("count", &count, "How many groups there are, if `names` has only the first.")
    }

    var harm: Harm {
        let effect: Harm.Effect =
            switch effect {
            case .majority: .majority
            case .shortage: .shortage
            case .loss: .loss
            case .pause: .pause
            }
        var harm = Harm(effect, kind: kind, names: names.isEmpty ? [kind] : names)
        harm.count = max(harm.count, count ?? 0)
        return harm
    }
}
