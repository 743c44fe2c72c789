import MusterCommandLine
import MusterModel
import MusterRuntime

/// The options of `publish` for the fields that only a list of members reads.
enum ListFields {
    static let process = CommandOption(
        "process", value: "NAME", .text,
        "in a list of members: a name of the node's process that no other one has")
    static let address = CommandOption(
        "address", value: "ADDRESS", .text,
        "in a list of members: the address of the process that the message is about")
    /// They tell the processes of a node apart.
    static let ofProcess = [process, address]

    private static let label = CommandOption(
        "label", value: "KEY=VALUE", .pair,
        "in a list of members: a label; these replace all earlier ones", repeats: true)
    private static let lease = CommandOption(
        "lease", value: "TIME", .duration,
        "in a list of members: how long a heartbeat counts, from 1s up to the lease of the policy")
    private static let notReady = CommandOption(
        flag: "not-ready", summary: "in a list of members: no traffic until node-ready")
    private static let founded = CommandOption(
        "founded", value: "TIME", .time,
        "in a list of members: when the list was founded whose data the node has")
    static let ofStart = [process, label, lease, notReady, founded]

    /// The first of these options that the command line has; nil if it has none.
    static func firstGiven(_ call: Invocation) -> CommandOption? {
        // The start of a Raft node has an address too.
        let options = call.command.name == "node-up" ? ofStart : ofProcess
        return options.first { MessageForms.isGiven($0.name, call) }
    }

    /// Nil if the option is not given.
    static func address(_ call: Invocation) throws -> String? {
        let text = call.text(address.name)
        if text?.hasControlCharacter == true {
            throw CommandError.usage("--address must not have control characters")
        }
        return text
    }

    /// Adds what only a `nodeUp` can say.
    static func describeStart(_ event: inout LifecycleEvent, _ call: Invocation) throws {
        event.labels = try labels(call)
        event.lease = call.duration(lease.name)
        event.isReady = call.flag(notReady.name) ? false : nil
        event.founded = call.timestamp(founded.name)
    }

    private static func labels(_ call: Invocation) throws -> Labels? {
        let texts = call.texts(label.name)
        do {
            return texts.isEmpty ? nil : try Labels(parsing: texts)
        } catch {
            throw CommandError.usage("--label: \(error.description)")
        }
    }
}
