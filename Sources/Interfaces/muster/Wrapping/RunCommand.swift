import Glibc
import MusterCommandLine
import MusterMember
import MusterRuntime

/// The command `run`: makes any program a member of a list.
enum RunCommand {
    static let command = Command(
        "run", "run any program as a member of a list",
        discussion: """
            Starts PROGRAM, announces it as a node, and sends its heartbeats. The node is ready for \
            traffic only while its check passes. Without PROGRAM, the command only checks a server \
            that something else runs. An outage of the log never stops the program.

            When the program ends, the node is down at once, and this command ends with the \
            program's exit code, or with 128 plus the number of its signal. It restarts nothing. On \
            SIGTERM or Ctrl-C, the node stops being ready, and the program gets the signal after \
            --stop-pause. A node without --data then leaves the list.

            With --data, the first node founds the list with what its folder has. Each later node \
            runs --copy, and starts its program afterwards. A node with files of its own waits, and \
            prints what you can do. Data is never deleted or overwritten. Files that are in use \
            need a snapshot or the server's own dump.
            """,
        examples: [
            .init(
                "run --cluster web --address 10.0.0.5:8080 --check http://10.0.0.5:8080/health -- ./server",
                "run a web server as a member"),
            .init(
                "run --cluster cache --address 10.0.0.6:6379",
                "be the member for a server that systemd runs"),
            .init(
                "run --cluster search --address 10.0.0.7:9000 --data /var/lib/index --copy ./fetch-index -- ./indexer",
                "copy the data from a member, then run the program"),
        ],
        arguments: [
            CommandArgument(
                "PROGRAM", .verbatim,
                "the program and its arguments, after --; it has to stay in the foreground",
                count: .any)
        ],
        options: [cluster] + nodeOptions + dataOptions,
        exitCodes: [.conflict, .notPermitted]
    ) { call in
        let settings = try RunSettings(call)
        let children = Children(environment: settings.environment)
        let opener = try await LogOpener(call)
        let node: LocalNode
        do {
            node = try await LocalNode(settings.node, in: settings.cluster, logger: call.logger) {
                try await opener.open()
            }
        } catch ClientError.invalid(let reason) {
            throw CommandError.usage("\(reason)")
        } catch ClientError.folder(let reason) {
            throw CommandError(.conflict, "\(reason)")
        }
        var wrapper = Wrapper(settings, node: node, children: children, logger: call.logger)
        // The code is the program's. Threads may still wait for the log.
        _exit(await wrapper.run())
    }

    private static let cluster = CommandOption(
        "cluster", "c", value: "CLUSTER", .listed(by: ["clusters"]),
        "the name of the list; its first node founds it", isSetting: true)

    /// None is a setting, so that those of an agent on the same machine do not count.
    private static let nodeOptions = [
        CommandOption(
            "address", value: "HOST:PORT", .text, "the address at which others reach the program"),
        CommandOption(
            "node", "n", value: "NODE", .text, "the name of the node; default: the host's name"),
        CommandOption(
            "label", value: "KEY=VALUE", .pair, "a label by which others can choose the node",
            repeats: true),
        PublishCommands.zone,
        CommandOption(
            "check", value: "CHECK", .text,
            "tcp://HOST:PORT, an http or https URL that answers with a status below 400, or a shell "
                + "command that ends with 0; default: a TCP connection to --address"),
        CommandOption(
            "check-every", value: "TIME", .duration,
            "the interval of checks; three failures in a row, or no answer for half of --lease, make "
                + "the node not ready; default: a third of --lease"),
        CommandOption(
            "lease", value: "TIME", .duration,
            "how soon a frozen machine or program is not ready; from 1s up to the list's lease",
            default: "3s"),
        CommandOption(
            "stop-pause", value: "TIME", .duration,
            "the time for proxies to take the node out, before the program gets a stop signal",
            default: "2s"),
    ]

    private static let dataOptions = [
        CommandOption(
            "data", value: "FOLDER", .directory,
            "the existing folder with the program's data; Muster keeps files muster-… there"),
        CommandOption(
            "copy", value: "COMMAND", .text,
            "a shell command that copies the data from $MUSTER_SOURCE_HOST and $MUSTER_SOURCE_PORT "
                + "into the empty folder $MUSTER_COPY_TO"),
        CommandOption(
            "copy-stall", value: "TIME", .duration,
            "how long a copy may go without writing anything, before it is tried again",
            default: "2m"),
    ]
}
