package import MusterCommandLine
import MusterHTTP

/// The commands that are available over HTTP.
///
/// They all follow one rule: the response to `/api/v1/COMMAND/ARGUMENT?OPTION=VALUE` is the result
/// of `muster COMMAND ARGUMENT --OPTION VALUE -o json`.
package struct APICommands: Sendable {
    /// GET: queries that are answered from the log.
    let queries: [Command]
    /// POST: requests for changes. GET below `dry-run` predicts the outcome of a request.
    let requests: [Command]

    /// - Parameter commands: all commands of the program; the queries are among them.
    package init(among commands: [Command], requests: [Command]) {
        queries = commands.filter { Self.names.contains($0.name) }
        self.requests = requests
    }

    private static let names = [
        "status", "clusters", "nodes", "node", "groups", "placement", "changes", "removals",
        "proposals", "commands", "policy", "members", "readiness", "log", "why", "at", "diff",
        "managers",
    ]

    /// Options that are not available over HTTP. They need a terminal or files of the server, or
    /// would answer with all events of a history at once.
    fileprivate static func excludes(_ option: String, of command: String) -> Bool {
        ["watch", "follow", "file", "as"].contains(option)
            || command == "log" && ["lines", "since"].contains(option)
    }

    /// Returns options for parameters of a query that the client omitted.
    static func defaults(of query: Command, _ fields: [HTTPRequest.Field]) -> [CommandInput.Option]
    {
        guard query.name == "log", !fields.contains(where: { $0.name == "limit" }) else {
            return []
        }
        // A filter for rare events finds few rows in many decisions.
        let isFiltered = fields.contains { ["event", "node"].contains($0.name) }
        return [.init("limit", isFiltered ? "10000" : "100")]
    }
}

extension Command {
    /// The options that clients may use.
    var parameters: [CommandOption] { options.filter { !APICommands.excludes($0.name, of: name) } }

    /// Whether the rows of the result can be read in pages.
    var hasPages: Bool { layout?.rows != nil && !parameters.contains { $0.name == "limit" } }
}
