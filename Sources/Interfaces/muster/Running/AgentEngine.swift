import MusterAgent
import MusterCommandLine
import MusterLog
import MusterModel
import MusterRuntime

/// An engine that an agent controls with the engine's own interface.
protocol AgentEngine {
    /// The options of the engine. The first one names the node's server, and selects the engine.
    static var options: [CommandOption] { get }
    /// How the agent is started beside the engine.
    static var example: Command.Example { get }

    /// Reads and checks the options of a command.
    ///
    /// - Parameter data: the value of `--data`.
    init(_ call: Invocation, data: String) throws

    /// The address of the node's server for other nodes; nil if the options do not name it.
    var address: String? { get }
    /// What the engine keeps in the data directory.
    var disk: EngineDisk { get }
    /// The folder for the agent's own files; nil: that of `--data`.
    var folder: String? { get }

    /// The node's name, if it follows from the engine.
    ///
    /// - Parameter given: the value of `--node`.
    /// - Throws: an error if it is another one.
    func name(_ given: NodeID?) throws -> NodeID?

    /// Creates the executor of the node's commands from its folder.
    ///
    /// - Parameter hooks: starts, stops and clears the node's server; nil if the agent cannot do this.
    func executor(
        _ hooks: HookExecutor?, of node: NodeID, in cluster: ClusterID
    ) -> @Sendable (NodeFolder, any EventLog) -> any Executor

    /// What runs beside the agent.
    func services(_ call: Invocation, of node: NodeID, _ roster: RosterReader) throws -> [Service]
}

extension AgentEngine {
    var folder: String? { nil }

    func services(_ call: Invocation, of node: NodeID, _ roster: RosterReader) -> [Service] { [] }

    /// The name of the option that selects the engine.
    static var selector: String { options[0].name }
}

/// The engine of a node, as the options select it.
enum EngineChoice {
    /// The options that select an engine, for sentences.
    static var names: EscapedText {
        let names = AgentCommand.engines.map { "--" + $0.selector }
        return EscapedText(names.dropLast().joined(separator: ", ") + " or " + (names.last ?? ""))
    }

    /// Nil if the node has another engine, which hooks control.
    static func make(_ call: Invocation, data: String) throws -> (any AgentEngine)? {
        let chosen = AgentCommand.engines.filter { call.text($0.selector) != nil }
        if chosen.count > 1 {
            throw CommandError.usage(
                "a node has either --\(EscapedText(chosen[0].selector)) or "
                    + "--\(EscapedText(chosen[1].selector))")
        }
        for engine in AgentCommand.engines where chosen.isEmpty || engine != chosen[0] {
            let others = engine.options.filter { $0.defaultValue == nil }.map(\.name)
            if let option = others.first(where: { !call.texts($0).isEmpty }) {
                throw CommandError.usage(
                    "--\(EscapedText(option)) is given without --\(EscapedText(engine.selector))",
                    advice: "name \(EscapedText(engine.options[0].summary))")
            }
        }
        return try chosen.first?.init(call, data: data)
    }
}
