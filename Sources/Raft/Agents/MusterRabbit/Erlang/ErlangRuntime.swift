internal import Glibc
internal import MusterRuntime
internal import Synchronization

/// Calls functions on brokers.
///
/// The agent runs a small Erlang of its own for this, because it
/// - needs no program start and no new connection for each call, as `erl_call` does,
/// - gets the cookie by a pipe, where nobody else can read it,
/// - can encrypt the connection as the brokers do among themselves,
/// - works with the Erlang that the broker needs in any case.
package final class ErlangRuntime: Sendable {
    /// The Erlang name of the broker on this machine.
    private let own: String
    /// The machine in the name of the agent's Erlang.
    private let host: String
    private let port: UInt16?
    private let security: String?
    private let state = Mutex(State())

    /// How long the broker on this machine may take for a trivial call before it counts as frozen.
    /// Other brokers have no such limit, because their links may be slow.
    private static let patienceMilliseconds: Int64 = 8000

    /// An Erlang connects with one version of IP. It is replaced when a broker needs the other one.
    private struct State {
        var process: ErlangProcess?
        var usesIPv6 = false
    }

    /// - Parameters:
    ///   - node: the Erlang name of the broker on this machine.
    ///   - port: the port at which the brokers listen for other nodes; nil: `epmd` knows it.
    ///   - security: the file with the TLS options of connections between nodes; nil without TLS.
    package init(node: String, port: UInt16?, security: String?) {
        own = node
        host = String(node.split(separator: "@").last ?? "localhost")
        self.port = port
        self.security = security
    }

    deinit { state.withLock { $0.process?.end() } }

    /// Calls a function of a module on a broker, with one argument.
    ///
    /// - Parameters:
    ///   - module: the text of the module without its name.
    ///   - limit: when the call ends without an answer. It ends earlier if the broker on this
    ///     machine is frozen. The broker may continue in both cases.
    package func call(
        _ function: String, of module: String, _ input: ErlangTerm, on node: String,
        cookie: String, limit: Duration
    ) async throws(ErlangProblem) -> ErlangTerm {
        for _ in 0..<2 {
            let process = try running()
            let answer = try await process.ask(limit: limit) { number in
                .tuple([
                    .integer(number), .atom(node), .atom(cookie), .text(module), .atom(function),
                    input, .integer(Int64(limit / .milliseconds(1))),
                    node == own ? .integer(Self.patienceMilliseconds) : .atom("none"),
                ])
            }.get()
            if answer != ErlangProgram.otherFamily { return answer }
            state.withLock { state in
                guard state.process === process else { return }
                state = State(process: nil, usesIPv6: !state.usesIPv6)
            }
            process.end()
        }
        throw .silent("it is reached neither with IPv4 nor with IPv6")
    }

    private func running() throws(ErlangProblem) -> ErlangProcess {
        let result = state.withLock { state in
            Result { () throws(ErlangProblem) in
                if let process = state.process, !process.hasEnded { return process }
                let new = try start(usesIPv6: state.usesIPv6)
                state.process = new
                return new
            }
        }
        return try result.get()
    }

    private func start(usesIPv6: Bool) throws(ErlangProblem) -> ErlangProcess {
        guard let program = Self.program() else {
            throw .unusable("there is no program erl")
        }
        // A broker refuses a second connection with the same name. Problems that differ only in
        // digits count as the same.
        let name = "muster-\(UInt32.random(in: 0 ... .max))@\(host)"
        let passed = ["PATH", "ERL_EPMD_PORT", "ERL_EPMD_ADDRESS", "ERL_INETRC"].compactMap {
            name in
            Self.variable(name).map { "\(name)=\($0)" }
        }
        let arguments = ErlangProgram.arguments(
            name: name, port: port, security: security, usesIPv6: usesIPv6)
        return try ErlangProcess(
            [program] + arguments,
            environment: passed + ["HOME=/", "LANG=C.UTF-8", "ERL_CRASH_DUMP_BYTES=0"])
    }

    /// The path of `erl`, also where packages put it without a link; nil if there is none.
    private static func program() -> String? {
        let usual = ["/usr/bin", "/usr/local/bin", "/usr/lib/erlang/bin", "/opt/erlang/bin"]
        let folders = (variable("PATH") ?? "").split(separator: ":").map(String.init) + usual
        return folders.map { $0 + "/erl" }.first { access($0, X_OK) == 0 }
    }

    private static func variable(_ name: String) -> String? {
        getenv(name).map { String(cString: $0) }
    }
}
