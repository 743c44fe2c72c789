/// One run of a node's server, from a start to a stop, by whatever tells it from the next one.
package struct ServerRun: Hashable, Sendable {
    package var store: StoreID
    /// Nil if the engine does not tell.
    package var serverStart: UInt64?
    /// The boot of its machine or container; nil if unknown.
    package var machineStart: UInt64?
    /// The start of the process that speaks for the node, where that process is the server.
    package var process: Incarnation?

    package init(
        store: StoreID, serverStart: UInt64? = nil, machineStart: UInt64? = nil,
        process: Incarnation? = nil
    ) {
        self.store = store
        self.serverStart = serverStart
        self.machineStart = machineStart
        self.process = process
    }

    /// Whether the server must have stopped between this sighting and the later one.
    package func hasEnded(before later: ServerRun) -> Bool {
        if store != later.store { return true }
        if let serverStart, let next = later.serverStart { return serverStart != next }
        if let machineStart, let next = later.machineStart, machineStart != next { return true }
        if let process, let next = later.process { return process != next }
        return false
    }
}
