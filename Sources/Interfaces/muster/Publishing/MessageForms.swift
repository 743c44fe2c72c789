import MusterCommandLine
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterWire

/// The message of a `publish` command, for each kind of cluster.
///
/// The full form fills in defaults, such as `blank: false`. They would mislead a cluster whose members follow from
/// events, so that gets the short form, with only what the options say.
struct MessageForms {
    private let full: Result<InputMessage.Content, any Error>
    private let short: InputMessage.Content?
    /// The form to check before the log is opened.
    let longest: InputMessage.Content

    /// With one of these options, the message is about a Raft group.
    private static let optionsOfRaft = ["group-on", "engine"]

    init(_ call: Invocation, full: PublishCommands.Content, short: PublishCommands.Content?) throws
    {
        let (isOfRaft, fullForm) = (
            Self.optionsOfRaft.contains { Self.isGiven($0, call) }, Result { try full(call) }
        )
        let shortForm = isOfRaft ? nil : try short?(call)
        // Only the kind of the cluster shows whether an error of the full form matters.
        longest = try (try? fullForm.get()) ?? shortForm ?? fullForm.get()
        self.full = fullForm
        self.short = shortForm
    }

    func content(for cluster: ClusterID, _ names: ClusterNames, _ log: any EventLog) async throws
        -> InputMessage.Content
    {
        guard let short else { return longest }
        switch names.hasMemberList(cluster) {
        case true?: return short
        case nil: return try await Self.showsMemberList(cluster, log) ? short : longest
        case false?:
            do {
                return try full.get()
            } catch let error as CommandError {
                let option = CommandText(
                    "configure", options: ["--membership", "events"], of: cluster
                ).description
                let hint: EscapedText = "for a service without Raft, first run `\(option)`"
                throw CommandError(
                    error.exitCode, error.message,
                    advice: error.advice.map { $0 + "; " + hint } ?? hint)
            }
        }
    }

    /// A node may not read the journal, but usually the topic `members`.
    private static func showsMemberList(_ cluster: ClusterID, _ log: any EventLog) async throws
        -> Bool
    {
        do {
            return try await PublishedRecords(log: log, cluster: cluster).members().contains {
                $0.version != nil
            }
        } catch LogError.permission {
            return false
        }
    }

    // MARK: The short forms

    static func lifecycle(_ kind: LifecycleEvent.Kind) -> PublishCommands.Content {
        { call in
            let identity = try identity(call)
            var event = LifecycleEvent(kind, of: identity.node)
            (event.store, event.start) = (identity.statedStore, identity.statedStart)
            switch kind {
            case .nodeUp:
                event.blank = try PublishCommands.blank(call)
                event.role = isGiven("role", call) ? PublishCommands.role(call) : nil
                (event.address, event.zone) = (call.text("address"), call.text("zone"))
            case .nodeDown, .nodeLeaving: event.reason = call.text("reason") ?? ""
            case .synced: event.command = try PublishCommands.commandID(call)
            case .syncFailed:
                (event.command, event.reason) = (
                    try PublishCommands.commandID(call), call.text("reason") ?? ""
                )
            }
            return .fact(.lifecycle(event))
        }
    }

    static let heartbeat: PublishCommands.Content = { call in
        var heartbeat = Heartbeat(
            identity: try identity(call), boot: .unknown, copies: try PublishCommands.copies(call))
        heartbeat.isShort = true
        return .heartbeat(heartbeat)
    }

    private static func identity(_ call: Invocation) throws -> NodeIdentity {
        NodeIdentity(
            try PublishCommands.required(call, PublishCommands.node),
            store: try call.identifier("store"),
            start: isGiven("start", call) ? call.count(option: "start") : nil)
    }

    private static func isGiven(_ option: String, _ call: Invocation) -> Bool {
        guard call.command.options.contains(where: { $0.name == option }) else { return false }
        if case .builtIn = call.configuration[option].origin { return false }
        return !call.texts(option).isEmpty
    }
}
