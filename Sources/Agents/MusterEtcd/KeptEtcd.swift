package import MusterAgent
package import MusterModel
internal import MusterWire

/// How a `Keeper` starts etcd. etcd takes all other settings from its own variables.
package struct KeptEtcd: Keeper.Server {
    private let program: String
    private let node: NodeID
    private let data: String
    private let options: EtcdOptions
    private let environment: [String: String]

    /// The variable of an order that forms a new cluster.
    static let token = "MUSTER_ETCD_CLUSTER_TOKEN"

    /// The variable of an order that makes this member the only one. It must never outlast one start.
    package static let force = "ETCD_FORCE_NEW_CLUSTER"

    /// - Throws: an error if a variable would let etcd choose its cluster or its directory itself.
    package init(
        program: String, node: NodeID, data: String, options: EtcdOptions,
        environment: [String: String]
    ) throws(LocalProblem) {
        self.program = program
        self.node = node
        self.data = data
        self.options = options
        self.environment = environment.filter { !$0.key.hasPrefix("MUSTER_") }
        let reserved = [
            "ETCD_CONFIG_FILE", "ETCD_DISCOVERY", "ETCD_DATA_DIR", "ETCD_WAL_DIR", Self.force,
        ]
        if let name = environment.keys.sorted().first(where: {
            reserved.contains(where: $0.hasPrefix)
        }) {
            throw LocalProblem(
                "\(name) is set, but the agent gives etcd its directory and its members")
        }
    }

    /// Nil if it cannot be read. A missing or damaged identity of the agent does not matter.
    private var disk: EtcdDisk? { try? EtcdDisk(in: data, of: NodeFolder.mark(in: data) ?? .zero) }

    private var directory: String { disk?.directory(in: data) ?? data }

    /// As `Keeper.Server` has it.
    package var isInUse: Bool { EtcdLog(in: directory + "/member/wal")?.isInUse == true }

    /// As `Keeper.Server` has it.
    package var hasData: Bool {
        LocalFile.exists(directory + "/member/wal") && disk?.isUnused != true
    }

    /// As `Keeper.Server` has it.
    package func launch(_ order: [String]) -> Keeper.Launch {
        func ordered(_ name: String) -> String? {
            order.last { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
        }
        var all = environment.merging([
            "ETCD_LISTEN_CLIENT_URLS": listener(options.endpoint),
            "ETCD_LISTEN_PEER_URLS": listener(options.peer),
            "ETCD_ADVERTISE_CLIENT_URLS": options.advertised ?? options.endpoint,
        ]) { own, _ in own }
        all["ETCD_NAME"] = node.text
        all["ETCD_DATA_DIR"] = directory
        all["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = options.peer
        all["ETCD_INITIAL_CLUSTER"] =
            ordered("MUSTER_ETCD_INITIAL_CLUSTER") ?? "\(node)=\(options.peer)"
        all["ETCD_INITIAL_CLUSTER_TOKEN"] = ordered(Self.token)
        all[Self.force] = ordered(Self.force)
        // If the data vanishes before a restart, etcd fails and forms nothing.
        all["ETCD_INITIAL_CLUSTER_STATE"] = ordered(Self.token) == nil ? "existing" : "new"
        return Keeper.Launch([program], environment: all)
    }

    private func listener(_ url: String) -> String {
        guard let host = options.listen, let place = HTTPPlace(url) else { return url }
        return "\(place.scheme)://\(host.contains(":") ? "[\(host)]" : host):\(place.port)"
    }
}
