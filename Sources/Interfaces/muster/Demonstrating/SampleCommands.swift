import MusterAPI
import MusterCommandLine
import MusterHTTP
import MusterRuntime

/// The commands `demo server`, `demo copy` and `demo client`: the programs of `muster dev`.
enum SampleCommands {
    static let all = [server, copy, client]

    private static let server = Command(
        "server", "run the small web server of `muster dev`",
        discussion: """
            Serves the file catalog of FOLDER at /catalog, and its hash at /. If the file is missing, \
            the server makes one with random items. It uses no log, so it stands for your own program.
            """,
        examples: [.init("demo server 127.0.0.1:8080 .", "serve the data of this folder")],
        arguments: [
            CommandArgument("ADDRESS", .text, "HOST:PORT, where it listens"),
            CommandArgument("FOLDER", .directory, "the folder with its data"),
        ]
    ) { call in
        let text = call.argument("ADDRESS") ?? ""
        guard let address = ListenAddress(text) else {
            throw CommandError.usage("ADDRESS needs HOST:PORT, not \"\(text)\"")
        }
        StopSignalWatch.succeedUntilWatched()
        let server = try SampleService.server(at: address, folder: call.argument("FOLDER") ?? "")
        try await call.run([Service("server") { await server.run() }])
        return .ok
    }

    private static let copy = Command(
        "copy", "copy the data of that server, for the option --copy of `run`",
        discussion: """
            Fetches the catalog from $MUSTER_SOURCE_HOST and $MUSTER_SOURCE_PORT into $MUSTER_COPY_TO.
            """,
        examples: [.init("demo copy", "the command for --copy")]
    ) { call in
        let variables = call.context.environment
        guard let host = variables["MUSTER_SOURCE_HOST"], let folder = variables["MUSTER_COPY_TO"],
            let port = variables["MUSTER_SOURCE_PORT"].flatMap({ UInt16($0) })
        else {
            throw CommandError.usage(
                "the variables do not say what to copy",
                advice: "let `muster run` start this command, with --copy")
        }
        try await SampleService.copy(from: HostPort.text(host, port), to: folder)
        return .ok
    }

    private static let client = Command(
        "client", "send requests to those servers",
        discussion: """
            Sends up to a hundred requests a second to the servers in FILE, and prints who has \
            answered. If a server does not answer, the next one gets the request. \
            `muster follow --each '\(SampleClient.line)' --to FILE` keeps the file up to date.
            """,
        examples: [.init("demo client servers.txt", "send requests until it is stopped")],
        arguments: [CommandArgument("FILE", .file, "a line for each server: its name and address")]
    ) { call in
        let client = SampleClient(file: call.argument("FILE") ?? "")
        let requests = Service("client") {
            while true { try call.output.print("\(try await client.send(200).description)") }
        }
        try await call.run([requests])
        return .ok
    }
}
