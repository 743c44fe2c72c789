internal import CErlangSources

/// The program that runs in the agent's own Erlang: it calls functions on a broker and returns their
/// results. Its text is in `caller.erl`.
enum ErlangProgram {
    /// The answer if the broker can only be reached with the other version of IP.
    static let otherFamily = ErlangTerm.atom("muster_other_family")

    /// Reads messages from the file descriptor 3 until that ends, and answers on 4. Each message has its
    /// length before it. Several are handled at the same time.
    ///
    /// The broker compiles the module of a message when it does not have it, because it may run another
    /// version of Erlang. The name of the module follows from its text.
    ///
    /// The program has no secrets: everybody on the machine can read the arguments of a process.
    static let text = String(cString: erlang_caller())

    /// The arguments of `erl`.
    ///
    /// - Parameters:
    ///   - name: the name of this Erlang. It only connects, so no port is open and `epmd` does not
    ///     know it.
    ///   - port: the port at which the broker listens for other nodes; nil: `epmd` knows it.
    ///   - security: the file with the TLS options of connections between nodes; nil without TLS.
    ///   - usesIPv6: whether it connects with IPv6 instead of IPv4.
    static func arguments(
        name: String, port: UInt16?, security: String?, usesIPv6: Bool
    ) -> [String] {
        let hasLongName = name.split(separator: "@").last?.contains(where: ".:".contains) ?? false
        var words = [
            "-noinput", hasLongName ? "-name" : "-sname", name, "-hidden", "-dist_listen", "false",
            "-start_epmd", "false",
            // Otherwise it would read or create a cookie of its own. The broker's comes by the pipe.
            "-setcookie", "unused",
            // The reason of a failed start is printed in any case, and reports would hide it.
            "-kernel", "logger_level", "none", "-kernel", "net_setuptime", "5",
            // It mostly waits.
            "+S", "1:1", "+SDcpu", "1:1", "+SDio", "1", "+A", "1", "+sbwt", "none", "+sbwtdcpu",
            "none", "+sbwtdio", "none",
        ]
        if let port { words += ["-erl_epmd_port", "\(port)"] }
        if let security { words += ["-ssl_dist_optfile", security] }
        words += [
            "-proto_dist", (usesIPv6 ? "inet6" : "inet") + (security == nil ? "_tcp" : "_tls"),
        ]
        return words + ["-eval", text]
    }
}
