package import MusterAgent
internal import MusterRuntime
internal import MusterWire

/// How a `ServerSupervisor` starts etcd. etcd takes all other settings from its own variables.
package struct KeptEtcd: ServerSupervisor.Server {
    package let settings: KeptEtcdSettings
    private let environment: [String: String]

    /// The variable of an order that forms a new cluster.
    static let token = "MUSTER_ETCD_CLUSTER_TOKEN"

    /// The variable of an order that makes this member the only one. It must never outlast one start.
    package static let force = "ETCD_FORCE_NEW_CLUSTER"

    /// The variable that tells a server of a keeper from others.
    private static let mark = "_MUSTER_KEPT"

    /// - Parameter environment: the variables of this process.
    package init(_ settings: KeptEtcdSettings, environment: [String: String]) {
        self.settings = settings
        self.environment = environment.filter { name, _ in
            !name.hasPrefix("MUSTER_") && !Self.isReserved(name)
        }
    }

    /// Whether a variable would let etcd choose its cluster or its directory itself. The server never
    /// gets such a variable.
    package static func isReserved(_ name: String) -> Bool {
        ["ETCD_CONFIG_FILE", "ETCD_DISCOVERY", "ETCD_DATA_DIR", "ETCD_WAL_DIR", force]
            .contains(where: name.hasPrefix)
    }

    /// Nil if it cannot be read. A missing or damaged identity of the agent does not matter.
    private var disk: EtcdDisk? {
        try? EtcdDisk(in: settings.data, of: NodeFolder.mark(in: settings.data) ?? .zero)
    }

    private var directory: String { disk?.directory(in: settings.data) ?? settings.data }
    private var log: String { directory + "/member/wal" }

    /// As `ServerSupervisor.Server` has it.
    package var isInUse: Bool { EtcdLog(in: log)?.isInUse == true }

    /// As `ServerSupervisor.Server` has it.
    package var hasData: Bool { LocalFile.exists(log) && disk?.isUnused != true }

    /// Whether a server of this user has created the data.
    package var isOwn: Bool { LocalFile.isOwn(log) }

    /// As `ServerSupervisor.Server` has it.
    ///
    /// Keepers of release 4 do not mark their server. It is then one that has lost its parent, in the
    /// service of this process.
    package var keptProcess: Int32? {
        let directory = directory
        let servers = ProcessTable.processes { $0.value(of: "ETCD_DATA_DIR") != nil }
        return servers.first { id in
            let variables = ProcessTable.variables(of: id)
            guard let entry = ProcessTable.Entry(of: id), entry.session == id,
                let path = variables.value(of: "ETCD_DATA_DIR"),
                LocalFile.areSameFolder(directory, ProcessTable.path(path, asSeenBy: id))
            else { return false }
            return variables.value(of: Self.mark) != nil
                || entry.parent == 1 && ProcessTable.isInOwnControlGroup(id)
        }
    }

    /// As `ServerSupervisor.Server` has it.
    package func launch(_ order: [String]) -> ServerSupervisor.Launch {
        var all = environment.merging([
            "ETCD_LISTEN_CLIENT_URLS": listener(settings.endpoint),
            "ETCD_LISTEN_PEER_URLS": listener(settings.peer),
            "ETCD_ADVERTISE_CLIENT_URLS": settings.advertised ?? settings.endpoint,
        ]) { own, _ in own }
        all[Self.mark] = "1"
        all["ETCD_NAME"] = settings.node
        all["ETCD_DATA_DIR"] = directory
        all["ETCD_INITIAL_ADVERTISE_PEER_URLS"] = settings.peer
        all["ETCD_INITIAL_CLUSTER"] =
            order.value(of: "MUSTER_ETCD_INITIAL_CLUSTER") ?? "\(settings.node)=\(settings.peer)"
        all["ETCD_INITIAL_CLUSTER_TOKEN"] = order.value(of: Self.token)
        all[Self.force] = order.value(of: Self.force)
        // If the data vanishes before a restart, etcd fails and forms nothing.
        all["ETCD_INITIAL_CLUSTER_STATE"] = order.value(of: Self.token) == nil ? "existing" : "new"
        return ServerSupervisor.Launch([settings.program], environment: all)
    }

    /// As `ServerSupervisor.Server` has it.
    package func remember(replacing: Bool) throws(LocalProblem) {
        try KeptEtcdMemory(environment).store(settings, replacing: replacing)
    }

    private func listener(_ url: String) -> String {
        guard let host = settings.listen, let place = HTTPPlace(url) else { return url }
        return "\(place.scheme)://\(host.contains(":") ? "[\(host)]" : host):\(place.port)"
    }
}
