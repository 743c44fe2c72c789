/// The times that every kind of cluster has in common.
package enum DefaultTimes {
    package static let heartbeatInterval = Duration.seconds(3)
    /// How long a heartbeat shows that its node is up.
    package static let lease = Duration.seconds(10)
    /// After so many leases of silence, a node is down.
    package static let downLeases = 3
    package static let removalDelay = Duration.seconds(300)
    /// The shortest removal delay that a manager accepts without its own flag.
    package static let removalDelayMin = Duration.seconds(60)
}
