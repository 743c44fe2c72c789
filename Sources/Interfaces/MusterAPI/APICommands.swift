import MusterCommandLine
import MusterHTTP

/// The commands that are available over HTTP.
///
/// They all follow one rule: the response to `/api/v1/COMMAND/ARGUMENT?OPTION=VALUE` is the result
/// of `muster COMMAND ARGUMENT --OPTION VALUE -o json`.
enum APICommands {
    /// GET: queries that are answered from the log.
    static let queries = Table.program.commands.filter { names.contains($0.name) }

    private static let names = [
        "status", "clusters", "nodes", "node", "groups", "placement", "changes", "removals",
        "proposals",
        "commands", "policy", "log", "why", "at", "diff", "managers",
    ]

    /// POST: requests for changes. GET below `dry-run` predicts the outcome of a request.
    static let requests = RequestCommands.all

    /// Options that are not available over HTTP. They need a terminal or files of the server, or
    /// would read a whole history at once.
    fileprivate static let excluded: Set<String> = [
        "watch", "follow", "file", "as", "lines", "since",
    ]

    /// Returns options for parameters of a query that the client omitted.
    static func defaults(of query: Command, _ fields: [HTTPRequest.Field]) -> [String] {
        guard query.name == "log", !fields.contains(where: { $0.name == "limit" }) else {
            return []
        }
        // A filter for rare events finds few rows in many decisions.
        let isFiltered = fields.contains { ["event", "node"].contains($0.name) }
        return ["--limit=\(isFiltered ? 10_000 : 100)"]
    }
}

extension Command {
    /// The options that clients may use.
    var parameters: [CommandOption] { options.filter { !APICommands.excluded.contains($0.name) } }

    /// Whether the rows of the result can be read in pages.
    var hasPages: Bool { layout?.rows != nil && !parameters.contains { $0.name == "limit" } }
}
