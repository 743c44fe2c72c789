internal import MusterAgent
internal import MusterModel
internal import MusterRuntime

/// The settings of a `LocalNode`, or of a node with a lease.
public struct Node: Hashable, Sendable {
    /// The node's name.
    public var name: String
    /// Its data directory. Files named `muster-…` identify the disk and count the starts, so that a
    /// node with a new disk is recognized.
    public var data: String
    /// Its intended role.
    public var role: NodeRole
    /// Its address, for people and other nodes; may be empty.
    public var address: String
    /// Its failure domain; may be empty.
    public var zone: String
    /// The interval of heartbeats. The cluster's policy sets how long a heartbeat is valid
    /// (default: 10 s).
    public var heartbeatInterval: Duration = .seconds(3)
    /// The interval of reports about groups.
    public var reportInterval: Duration = .seconds(2)
    /// Whether the node leaves the cluster at the end of its lease, and waits for that.
    public var leavesAtEnd = false

    /// A node that sends heartbeats every 3 s and remains a member at the end.
    ///
    /// - Parameter data: the data directory. It is created if necessary.
    public init(
        _ name: String, data: String, role: NodeRole = .voter, address: String = "",
        zone: String = ""
    ) {
        self.name = name
        self.data = data
        self.role = role
        self.address = address
        self.zone = zone
    }
}

extension Node {
    /// Checks the settings, and opens the data directory on its own thread, because that waits for the disk.
    func openFolder(for cluster: ClusterID) async throws -> NodeFolder {
        let id: NodeID = try ClientError.name(name, "node")
        for interval in [heartbeatInterval, reportInterval] where interval < .milliseconds(50) {
            throw ClientError.invalid("an interval of \(interval) is too short: at least 50 ms")
        }
        do {
            return try await BlockingThread.run { try NodeFolder(data, cluster: cluster, node: id) }
        } catch {
            throw ClientError.folder("\(error)")
        }
    }

    func settings(for cluster: ClusterID) -> AgentSettings {
        var settings = AgentSettings(cluster: cluster)
        settings.role = role.core
        settings.address = address
        settings.zone = zone
        settings.heartbeatInterval = heartbeatInterval
        settings.observationInterval = reportInterval
        // Messages must reach the log, even if it is slow.
        settings.stopLimit = .seconds(30)
        // The service already works, and must not do so beside a newer process.
        settings.waitsForLaterStart = false
        return settings
    }
}
