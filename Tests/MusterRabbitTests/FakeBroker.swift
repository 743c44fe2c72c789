import Foundation
import MusterRabbit
import MusterTesting
import MusterTools

/// An Erlang with small stand-ins for those modules of RabbitMQ that the agent's functions call.
///
/// A queue is a tuple of its name, its type and its process.
struct FakeBroker {
    static let node = "fake@localhost"
    static let program = ["/usr/bin/erl", "/usr/local/bin/erl"].first {
        FileManager.default.isExecutableFile(atPath: $0)
    }

    /// A new folder, which is deleted afterwards.
    let folder: String
    let port: UInt16
    var cookie: ErlangCookie { ErlangCookie(path: folder + "/cookie") }

    /// Runs the body while the broker runs.
    ///
    /// - Parameters:
    ///   - isStarted: what `rabbit:is_booted()` returns.
    ///   - queues: a list of Erlang.
    ///   - more: the functions of further modules, or of those that are replaced.
    static func with<Result>(
        isStarted: Bool = true, queues: String = "[]", more: [String: String] = [:],
        _ body: (FakeBroker) async throws -> Result
    ) async throws -> Result {
        let files = FileManager.default
        let place = files.temporaryDirectory.resolvingSymlinksInPath()
            .appending(path: "muster-rabbit-\(UUID().uuidString)")
        try files.createDirectory(
            at: place, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o755])
        defer { try? files.removeItem(at: place) }  // it may be gone already
        let broker = FakeBroker(folder: place.path(), port: ClosedPort(isForServer: true).number)
        try Data("secret".utf8).write(to: place.appending(path: "cookie"))
        for (name, text) in modules(isStarted: isStarted, queues: queues).merging(
            more, uniquingKeysWith: { $1 })
        {
            try Data("-module(\(name)).\n-compile([export_all, nowarn_export_all]).\n\(text)".utf8)
                .write(to: place.appending(path: name + ".erl"))
        }
        let process = try broker.start()
        defer {
            process.signal(SIGKILL)
            process.wait()
        }
        while !files.fileExists(atPath: place.appending(path: "ready").path()) {
            if !process.isRunning { throw Problem.ended(process.out + process.err) }
            try await Task.sleep(for: .milliseconds(20))
        }
        try await broker.compileAgentFunctions()
        return try await body(broker)
    }

    /// On a busy machine this takes longer than an agent waits for one answer.
    private func compileAgentFunctions() async throws {
        _ = try await ErlangRuntime(node: Self.node, port: port, security: nil).call(
            "module", of: BrokerModule.text, .list([]), on: Self.node, cookie: "secret",
            limit: .seconds(900))
    }

    private enum Problem: Error {
        case ended(String)
    }

    private func start() throws -> Tool {
        let words = [
            Self.program ?? "erl", "-noinput", "-sname", Self.node, "-setcookie", "secret",
            "-start_epmd", "false",
            "-erl_epmd_port", "\(port)", "-kernel", "inet_dist_use_interface", "{127,0,0,1}",
            "-eval",
            """
            [{ok, _} = c:c(F) || F <- filelib:wildcard("*.erl")], ok = mnesia:start(),
            {atomic, ok} = mnesia:create_table(rabbit_durable_queue, []),
            file:write_file("ready", "").
            """,
        ]
        return try Tool(words, in: URL(filePath: folder))
    }

    private static func modules(isStarted: Bool, queues: String) -> [String: String] {
        [
            "rabbit":
                "is_booted() -> \(isStarted). is_running() -> is_booted(). is_booting() -> false.",
            "rabbit_quorum_queue": "list_with_minimum_quorum() -> [].",
            "rabbit_runtime_parameters": "list_global() -> [].",
            "rabbit_mnesia": #"cluster_nodes(all) -> [node()]. dir() -> "."."#,
            "rabbit_alarm": "get_local_alarms(_) -> [].",
            "rabbit_db_queue": "get_all() -> \(queues). get_all_durable() -> get_all().",
            "rabbit_amqqueue": """
            lookup({resource, _, queue, <<"broken">>}) -> error(broken);
            lookup({resource, _, queue, Name}) ->
              case lists:keyfind(Name, 1, rabbit_db_queue:get_all()) of
                false -> {error, not_found};
                Queue -> {ok, Queue}
              end.
            """,
            "amqqueue": """
            get_name({Name, _, _}) -> {resource, <<"/">>, queue, Name}.
            get_type({_, Type, _}) -> Type.
            get_pid({_, _, Process}) -> Process.
            get_type_state({_, rabbit_stream_queue, _}) -> #{nodes => [node(), r2@a, r3@a]};
            get_type_state(_) -> #{}.
            get_options(_) -> #{}.
            is_durable(_) -> true.
            get_exclusive_owner(_) -> none.
            """,
        ]
    }

}
