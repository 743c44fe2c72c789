internal import Glibc
internal import MusterRuntime

/// Ends the programs of an agent that was killed.
///
/// Nobody enforces their time limit, and their commands have an unknown result that is being
/// observed. A late effect would go unnoticed, so the next process that uses the data directory
/// ends them first.
///
/// The node's server keeps running. That is whatever a finished command or `startMember` has started, and
/// whatever a hook has put into a session of its own: the process that copies one group may vote in another.
enum HookLeftovers {
    /// How long they may take to end after SIGTERM.
    private static let grace: Duration = .seconds(2)
    /// How long to wait for a process that the system cannot end because its disk does not answer.
    private static let patience: Duration = .seconds(10)

    /// Ends the programs and waits for them.
    ///
    /// - Parameters:
    ///   - data: the data directory of the node, which this process has locked.
    ///   - isUnfinished: gets the id of a command.
    /// - Returns: how many processes were found, and how many are still running.
    static func end(in data: String, ofCommands isUnfinished: (String) -> Bool) async -> (
        found: Int, left: Int
    ) {
        let found = find(in: data, isUnfinished)
        for id in found { kill(id, SIGTERM) }
        let start = ContinuousClock.now
        var left = found
        while !left.isEmpty, .now - start < patience {
            if .now - start >= grace { for id in left { kill(id, SIGKILL) } }
            // Cancelled: the processes are checked again at once.
            try? await Task.sleep(for: .milliseconds(10))
            left = find(in: data, isUnfinished)
        }
        return (found.count, left.count)
    }

    private static func find(in data: String, _ isUnfinished: (String) -> Bool) -> [pid_t] {
        let name = "MUSTER_COMMAND="
        let started = ProcessTable.processes { variables in
            variables.contains("MUSTER_DATA=" + data)
                && variables.contains {
                    $0.hasPrefix(name) && isUnfinished(String($0.dropFirst(name.count)))
                }
        }
        return started.filter { !isServer($0) }
    }

    private static func isServer(_ id: pid_t) -> Bool {
        let variables = ProcessTable.variables(of: id)
        func isOf(_ action: String) -> Bool { variables.contains("MUSTER_ACTION=" + action) }
        if isOf("startMember") { return true }
        // These hooks end the server, or delete its data.
        if ["prepareNode", "stopMember"].contains(where: isOf) { return false }
        // A hook has a process group of its own in the session of its agent.
        return getsid(id) == getpgid(id)
    }
}
