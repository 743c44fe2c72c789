import MusterCommandLine
import MusterModel
import MusterRequests
import MusterRuntime
internal import MusterViews

/// The common options of all requests.
enum RequestOptions {
    static let all: [CommandOption] = [
        CommonOptions.cluster, CommonOptions.reason, CommonOptions.principal,
        CommandOption(
            "id", value: "ID", .text,
            "the id of the request; a repeated request for a change has no second effect; "
                + "default: a random id"
        ),
        CommandOption(
            "valid-for", value: "TIME", .duration,
            "the time within which a manager must decide the request", default: "60s"),
        CommandOption(
            "if-version", value: "NUMBER", .natural,
            "refuse the request if the membership has another version"),
        CommandOption(
            flag: "dry-run",
            summary: "show the decision and its proof, and send no request"),
        CommandOption(flag: "no-wait", summary: "do not wait for the outcome"),
        CommonOptions.timeout,
    ]

    static let belowFloor = CommandOption(
        flag: "below-floor", summary: "override the minimum number of voters")
    static let frozen = CommandOption(
        flag: "while-frozen", summary: "override the protection while many nodes are silent")
    static let votersMax = CommandOption(
        flag: "over-voters-max", summary: "override the maximum number of voters")

    static let held = CommandOption(
        flag: "held", summary: "override the hold of a node")
    static let damped = CommandOption(
        flag: "damped", summary: "override the protection against nodes that go down too often")

    static let protected = CommandOption(
        flag: "risk-protected",
        summary: "accept the loss of data that only this node may have")
    static let riskGroup = CommandOption(
        "risk-group", value: "NAME", .text,
        "accept that this protected group, or all of this kind, lose their majority or last copy; * names all",
        repeats: true)
    static let settings = CommandOption(
        flag: "risk-settings",
        summary: "let a node join although its settings do not fit those of the members")
    static let alreadyDown = CommandOption(
        flag: "already-down",
        summary:
            "allow the stop of a server that is down although its groups need it; stop it at once")

    static let permit = CommandOption(
        "permit", value: "ID", .text, "only this permit of the node; `muster status` lists them")
    static let name = CommandOption(
        "name", value: "NAME", .text,
        "the name of this piece of work, such as a ticket; other work needs another name")
    static let claim = CommandOption(
        "claim", value: "ID", .text, "the id of anybody's claim; `muster status` lists them")
    static let settle = CommandOption(
        "settle", value: "TIME", .duration,
        "how long the node must stay healthy after the work", default: "30s")
    static let reboots = CommandOption(
        flag: "reboots", summary: "also wait until the machine of the node has rebooted")

    static let wait = CommandOption(
        flag: "wait",
        summary: "ask until the node may stop, for an hour or for --timeout")

    /// How long the command waits for its turn to get a permit: an hour, unless a timeout is given.
    static func patience(of call: Invocation) -> Duration {
        guard call.flag(wait.name) else { return .zero }
        let option = CommonOptions.timeout.name
        if case .builtIn = call.configuration[option].origin { return .seconds(3600) }
        return call.duration(option) ?? .zero
    }

    static func settling(_ call: Invocation) throws -> Duration {
        let settling = call.duration(settle.name) ?? Permit.Finish.settlingDefault
        guard settling <= .seconds(3600) else { throw CommandError.usage("--settle is at most 1h") }
        return settling
    }

    /// The overrides of requests that take a node out.
    static let ofLeaving = [belowFloor, frozen, damped, held, protected, riskGroup]
    /// The overrides of requests that bring a node in.
    static let ofJoining = [votersMax, damped, held]
    static let ofAnyChange = [held, damped, belowFloor, frozen, votersMax, protected, riskGroup]

    private static let overrides = Request.Override.allCases.compactMap { override in
        override.flag.map { (option: $0, override: override) }
    }

    static func isOverride(_ option: String) -> Bool { overrides.contains { $0.option == option } }

    /// - Parameter isAlone: whether it is the only request of the command.
    static func request(
        _ call: Invocation, _ action: Request.Action, isAlone: Bool
    ) throws -> Request {
        let given = Set(call.command.options.map(\.name))
        let overrides = overrides.filter { given.contains($0.option) && call.flag($0.option) }
        let reason = call.text("reason") ?? ""
        let risked = given.contains(riskGroup.name) ? call.texts(riskGroup.name) : []
        let first = overrides.first?.option ?? (risked.isEmpty ? nil : riskGroup.name)
        if let first, reason.isEmpty, !call.flag("dry-run") {
            throw CommandError.usage(
                "--\(first) overrides a policy and needs a reason",
                advice: "give the reason for the journal: --reason TEXT")
        }
        var id: RequestID = try call.name(option: "id") ?? RequestID.random()
        if !isAlone, let given = call.text("id"), let node = action.node {
            id = try call.name("\(given)-\(node.text)", "--id")
        }
        var request = Request(
            id: id,
            principal: try principal(call), reason: reason,
            validFor: call.duration("valid-for") ?? Request.validityDefault,
            onlyAt: call.count(option: "if-version"),
            overrides: overrides.map(\.override),
            action: try named(action, call))
        request.riskedGroups = risked
        if given.contains(permit.name) { request.permit = try call.name(option: permit.name) }
        if given.contains(claim.name) {
            request.permit = try call.name(option: claim.name) ?? request.permit
        }
        if request.permit != nil, request.action.givenName != nil {
            throw CommandError.usage("give the name of a claim or its id, but not both")
        }
        return request
    }

    private static func named(_ action: Request.Action, _ call: Invocation) throws -> Request.Action
    {
        guard call.command.options.contains(where: { $0.name == name.name }),
            let text = call.text(name.name)
        else { return action }
        return .named(try call.name(text, "--name"), action)
    }

    /// The value of `--as`, or else the user.
    static func principal(_ call: Invocation) throws -> Principal {
        if let given: Principal = try call.name(option: "as") { return given }
        return try user(call)
    }

    static func user(_ call: Invocation) throws -> Principal {
        let environment = call.context.environment
        let user = environment["USER"] ?? environment["LOGNAME"] ?? SystemName.user
        return try call.name(user, "user's name")
    }
}
