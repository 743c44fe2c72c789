package import MusterAgent
package import MusterModel

/// A node of the fleet: a process with its disk.
package struct SimulatedNode: Sendable {
    package var identity: NodeIdentity
    /// Whether the process runs. A paused process does not run but keeps its start.
    package var isUp = false
    /// Its servers, one for each group of which it has data or a configuration.
    package var servers = SortedMap<GroupID, Server>()
    package var copies = SortedMap<GroupID, Copy>()
    /// Proposed changes without a known result, in order.
    var proposals: [Proposal] = []

    /// A stopped process on an empty disk.
    package init(identity: NodeIdentity) { self.identity = identity }

    /// A server of one group.
    package struct Server: Hashable, Sendable {
        package var isRunning: Bool
        /// The last entry on disk; nil without data.
        package var log: UInt64?
        /// The term of the leader that wrote or confirmed it.
        package var term: UInt64 = 0

        package init(isRunning: Bool, log: UInt64?, term: UInt64 = 0) {
            self.isRunning = isRunning
            self.log = log
            self.term = term
        }
    }

    /// A copy of a group's data to this node.
    package struct Copy: Sendable {
        package let work: Work
        package let group: GroupID
        package let source: NodeID
        package var bytes: UInt64 = 0
        package let bytesTotal: UInt64
        /// The copied data.
        let disk: SimulatedGroup.Disk

        package var progress: CopyProgress {
            CopyProgress(group: group, bytes: bytes, bytesTotal: bytesTotal)
        }
    }

    /// A change that the agent of this node proposed.
    struct Proposal: Sendable {
        var command: CommandID
        var group: GroupID
        var change: SimulatedGroup.Change
    }
}
