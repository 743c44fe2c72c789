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
    /// The machine in the name of the agent's Erlang.
    private let host: String
    private let port: UInt16?
    private let security: String?
    private let process = Mutex<ErlangProcess?>(nil)

    /// - Parameters:
    ///   - node: the Erlang name of the broker on this machine.
    ///   - port: the port at which the brokers listen for other nodes; nil: `epmd` knows it.
    ///   - security: the file with the TLS options of connections between nodes; nil without TLS.
    package init(node: String, port: UInt16?, security: String?) {
        host = String(node.split(separator: "@").last ?? "localhost")
        self.port = port
        self.security = security
    }

    deinit { process.withLock { $0?.end() } }

    /// Calls a function of a module on a broker, with one argument.
    ///
    /// - Parameters:
    ///   - module: the text of the module without its name.
    ///   - limit: when the call ends without an answer. The broker may continue.
    package func call(
        _ function: String, of module: String, _ input: ErlangTerm, on node: String,
        cookie: String, limit: Duration
    ) async throws(ErlangProblem) -> ErlangTerm {
        let process = try running()
        return try await process.ask(limit: limit) { number in
            .tuple([
                .integer(number), .atom(node), .atom(cookie), .text(module), .atom(function),
                input, .integer(Int64(limit / .milliseconds(1))),
            ])
        }.get()
    }

    private func running() throws(ErlangProblem) -> ErlangProcess {
        let result = process.withLock { process in
            Result { () throws(ErlangProblem) in
                if let process, !process.hasEnded { return process }
                let new = try start()
                process = new
                return new
            }
        }
        return try result.get()
    }

    private func start() throws(ErlangProblem) -> ErlangProcess {
        guard let program = Self.program() else {
            throw .unusable("there is no program erl; install the Erlang that the broker uses")
        }
        // A broker refuses a second connection with the same name.
        let name = "muster-\(String(UInt32.random(in: 0 ... .max), radix: 16))@\(host)"
        let passed = ["PATH", "ERL_EPMD_PORT", "ERL_EPMD_ADDRESS", "ERL_INETRC"].compactMap {
            name in
            Self.variable(name).map { "\(name)=\($0)" }
        }
        return try ErlangProcess(
            [program] + ErlangProgram.arguments(name: name, port: port, security: security),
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
