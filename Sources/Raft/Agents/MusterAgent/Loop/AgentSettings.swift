package import MusterModel

/// The settings of an agent: the properties of its node, and its intervals.
package struct AgentSettings: Sendable {
    package var cluster: ClusterID
    package var role: Role = .voter
    /// The address of the node's server, for people and executors; may be empty.
    package var address: String = ""
    /// The failure domain; may be empty.
    package var zone: String = ""
    package var heartbeatInterval: Duration = .seconds(3)
    package var observationInterval: Duration = .seconds(2)
    /// How long a stop waits for commands in progress.
    package var stopLimit: Duration = .seconds(10)
    /// How long a leaving node waits to be removed before it stops anyway.
    package var leaveLimit: Duration = .seconds(300)
    /// What the agent does if the manager knows a later start of the same store: wait until that
    /// start is down (true), or stop (false).
    package var waitsForLaterStart = true

    package init(cluster: ClusterID) { self.cluster = cluster }
}
