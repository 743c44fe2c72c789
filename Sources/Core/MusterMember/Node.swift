internal import MusterList
package import MusterValues

/// The settings of a `LocalNode`, or of a node with a lease.
public struct Node: Hashable, Sendable {
    /// The node's name.
    public var name: String
    /// Its data directory. Files named `muster-…` identify the disk and count the starts, so that a
    /// node with a new disk is recognized.
    public var data: String
    /// False for a node that was made without a data directory. It ignores `data`.
    public private(set) var keepsData = true
    /// Its intended role.
    public var role: NodeRole
    /// Its address, for people and other nodes; may be empty.
    public var address: String
    /// Its failure domain; may be empty.
    public var zone: String
    /// In a list of members: what other services may choose it by. At most 32.
    public var labels: [String: String] = [:]
    /// In a list of members: after so long without a heartbeat, the node is not ready. It is at least 1 s.
    /// Nil, or more than the lease of the cluster's policy (default: 10 s), means that lease.
    public var lease: Duration?
    /// The interval of heartbeats. A third of `lease` counts if that is shorter.
    public var heartbeatInterval: Duration = .seconds(3)
    /// The interval of looks at the data, and of reports about groups.
    public var reportInterval: Duration = .seconds(2)
    /// Whether the node leaves the cluster at the end of its run or its lease, and waits for that.
    public var leavesAtEnd = false
    /// Whether the data lies beside the files `muster-…`. If those vanish, the data is not trusted either.
    package var hasDataInFolder = false
    /// Whether the node waits for its name again if another process has got it. Otherwise its run ends.
    package var outlivesLossOfName = false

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

    /// A node that keeps no data, and needs no directory. In a list that it founds, nodes join without a copy.
    public init(_ name: String, role: NodeRole = .voter, address: String = "", zone: String = "") {
        self.init(name, data: "", role: role, address: address, zone: zone)
        keepsData = false
    }

    /// The node's name, if all settings are valid.
    package func checkedName() throws(ClientError) -> NodeID {
        for interval in [heartbeatInterval, reportInterval] where interval < .milliseconds(50) {
            throw .invalid("an interval of \(interval) is too short: at least 50 ms")
        }
        if let lease, lease < ListPolicy.leaseMin {
            throw .invalid("a lease of \(lease) is too short: at least 1 s")
        }
        if address.hasControlCharacter {
            throw .invalid("an address must not have control characters")
        }
        return try ClientError.name(name, "node")
    }

    func checkedLabels() throws(ClientError) -> Labels {
        do {
            return try Labels(labels.map { Labels.Label(key: $0.key, value: $0.value) })
        } catch {
            throw .invalid(error.description)
        }
    }

    var heartbeatIntervalInList: Duration {
        lease.map { min(heartbeatInterval, $0 / 3) } ?? heartbeatInterval
    }
}
