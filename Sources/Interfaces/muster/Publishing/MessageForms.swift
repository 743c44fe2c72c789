import MusterCommandLine
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterWire

/// The message of a `publish` command, for each kind of cluster.
///
/// The full form fills in defaults, such as `blank: false`. They would mislead a list of members, so that
/// gets the short form, with only what the options say. So does a cluster that has no node yet, unless an option
/// of Raft is given: its first `nodeUp` decides its kind.
struct MessageForms {
    private let full: Result<InputMessage.Content, any Error>
    private let short: InputMessage.Content?
    private let statesRaft: Bool
    /// A given option that a Raft cluster would not read; nil if there is none.
    private let optionOfList: String?
    /// The form to check before the log is opened.
    let longest: InputMessage.Content

    /// With one of these options, the message is about a Raft group.
    private static let optionsOfRaft = ["group-on", "engine"]

    init(_ call: Invocation, full: PublishCommands.Content, short: PublishCommands.Content?) throws
    {
        let (isOfRaft, fullForm) = (
            Self.optionsOfRaft.contains { Self.isGiven($0, call) }, Result { try full(call) }
        )
        optionOfList = ListFields.firstGiven(call)?.name
        if isOfRaft, let optionOfList {
            throw CommandError.usage(
                "--\(optionOfList) is only for a list of members, whose nodes have no groups and no engine"
            )
        }
        let shortForm = isOfRaft ? nil : try short?(call)
        // Only the kind of the cluster shows whether an error of the full form matters.
        let usableFullForm = optionOfList == nil ? try? fullForm.get() : nil
        longest = try usableFullForm ?? shortForm ?? fullForm.get()
        self.full = fullForm
        self.short = shortForm
        statesRaft = ["boot", "groups-version", "group"].contains { Self.isGiven($0, call) }
    }

    func content(for cluster: ClusterID, _ names: ClusterNames, _ log: any EventLog) async throws
        -> InputMessage.Content
    {
        guard let short else { return longest }
        let kind =
            if let known = names.kind(of: cluster) { known } else {
                try await Self.kindShown(of: cluster, log)
            }
        switch kind {
        case .list: return short
        case .open:
            let isNodeUp =
                if case .fact(.lifecycle(let event)) = short { event.kind == .nodeUp } else {
                    false
                }
            return isNodeUp && !statesRaft ? short : longest
        case .raft:
            do {
                if let optionOfList {
                    throw CommandError.usage("--\(optionOfList) is only for a list of members")
                }
                return try full.get()
            } catch let error as CommandError {
                let hint: EscapedText =
                    "\(cluster.text) is a Raft cluster; a service without Raft needs a cluster of its own"
                throw CommandError(
                    error.exitCode, error.message,
                    advice: error.advice.map { $0 + "; " + hint } ?? hint)
            }
        }
    }

    /// A node may not read the journal, but usually the topic `members`.
    private static func kindShown(of cluster: ClusterID, _ log: any EventLog) async throws
        -> ClusterNames.Kind
    {
        do {
            let nodes = try await PublishedRecords(log: log, cluster: cluster).members()
            return nodes.isEmpty ? .open : nodes.contains { $0.listed != nil } ? .list : .raft
        } catch LogError.permission {
            return .open
        }
    }

    // MARK: The short forms

    static func lifecycle(_ kind: LifecycleEvent.Kind) -> PublishCommands.Content {
        { call in
            let identity = try identity(call)
            var event = LifecycleEvent(kind, of: identity.node)
            (event.store, event.start) = (identity.statedStore, identity.statedStart)
            event.process = try call.name(option: ListFields.process.name)
            event.address = try ListFields.address(call)
            switch kind {
            case .nodeUp:
                event.blank = try PublishCommands.blank(call)
                event.keepsData = call.flag("no-data") ? false : nil
                event.role = isGiven("role", call) ? PublishCommands.role(call) : nil
                event.zone = call.text("zone")
                try ListFields.describeStart(&event, call)
            case .nodeReady: break
            case .nodeDown, .nodeLeaving, .nodeUnready: event.reason = call.text("reason") ?? ""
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
        heartbeat.process = try call.name(option: ListFields.process.name)
        heartbeat.address = try ListFields.address(call) ?? ""
        return .heartbeat(heartbeat)
    }

    private static func identity(_ call: Invocation) throws -> NodeIdentity {
        NodeIdentity(
            try PublishCommands.required(call, PublishCommands.node),
            store: try call.identifier("store"),
            start: isGiven("start", call) ? call.count(option: "start") : nil)
    }

    static func isGiven(_ option: String, _ call: Invocation) -> Bool {
        guard call.command.options.contains(where: { $0.name == option }) else { return false }
        if case .builtIn = call.configuration[option].origin { return false }
        return !call.texts(option).isEmpty
    }
}
