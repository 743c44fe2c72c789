internal import Glibc
package import MusterAgent
internal import MusterModel

/// The files of a broker, as seen from the agent's folder.
///
/// The broker's folder (`RABBITMQ_MNESIA_DIR`) is proved to be its own by RabbitMQ's name for it, or by
/// the folder `coordination/NAME@HOST` in it. There, only the names that RabbitMQ uses count.
package struct RabbitDisk: Sendable {
    /// The agent's folder.
    package let folder: String
    let node: NodeID
    /// Where the broker's folder may be, relative to the agent's. Empty is the agent's folder itself.
    let places: [String]
    let settings: RabbitSettings

    /// Somebody may have repaired the data since an older error.
    private static let errorAgeSecondsMax = 24 * 60 * 60
    private static let dataNames: Set = [
        "quorum", "coordination", "stream", "msg_stores", "schema.DAT",
    ]
    private static let otherNames: Set = [
        "cluster_nodes.config", "nodes_running_at_shutdown", "node-type.txt", "rabbit_serial",
        "schema_version", "schema_upgrade_lock", "policies_are_invalid", "force_load",
        "muster-disk",
        "rabbitmq_metadata", "DECISION_TAB.LOG", "LATEST.LOG", "PREVIOUS.LOG", "schema.DMP",
    ]

    /// What the file system and the agent can do without.
    private static let spare: Set = [
        "lost+found", "muster-aside", "muster-start", "muster-node", "muster-journal",
        "muster-lock", SplitMemory.fileName,
    ]

    /// How the agent recognizes the data of the broker.
    package var engine: EngineDisk {
        EngineDisk { path, mark throws(LocalProblem) in try data(in: path, mark) }
    }

    /// Whether a folder has the data of this broker.
    static func isUsed(_ path: String, by node: NodeID) -> Bool {
        LocalFile.exists("\(path)/coordination/\(node)")
    }

    /// Whether the agent's files are in the broker's folder, where RabbitMQ may delete them.
    var isShared: Bool { Self.isUsed(folder, by: node) }

    var brokerFolder: String { folder + "/" + place(in: folder) }

    /// Whether the broker has run on this disk.
    var hasBrokerData: Bool { Self.isUsed(brokerFolder, by: node) }

    /// Whether the broker's folder has some of its data, but not what the hook `mayStart` demands. Neither a
    /// person nor Muster can start the broker then. An interrupted first start or join leaves such remains.
    var hasOnlyRemains: Bool {
        !hasBrokerData && Self.name(of: brokerFolder) == node.text
            && Self.dataNames.contains { LocalFile.exists("\(brokerFolder)/\($0)") }
    }

    /// The brokers of the cluster as Mnesia has last noted them; nil if the disk has no such list.
    var notedBrokers: Set<String>? {
        // The list only makes an advice more exact.
        guard
            let bytes = try? LocalFile.read(brokerFolder + "/cluster_nodes.config", max: 64 * 1024)
        else { return nil }
        let words = String(decoding: bytes, as: UTF8.self).split { "{}[],' \n".contains($0) }
        let brokers = Set(words.filter { $0.contains("@") }.map(String.init))
        return brokers.count > 1 ? brokers : nil
    }

    /// A broker may have worked since an error without a line in this file, if it logs elsewhere or only
    /// errors. But such a start writes `rabbit_serial`, and so does the restore of a backup.
    package var log: BrokerLog {
        var (log, serial) = (settings.log(of: node), stat())
        let lastUse =
            stat(brokerFolder + "/rabbit_serial", &serial) == 0 ? serial.st_ctim.tv_sec : 0
        log.recentSince = max(lastUse, time(nil) - Self.errorAgeSecondsMax)
        return log
    }

    /// The path of `rabbitmq.conf` if it has changed since the last start that has succeeded. Each such start
    /// writes `rabbit_serial`.
    package var untriedConfiguration: String? {
        var (configuration, serial) = (stat(), stat())
        guard stat(settings.configurationFile, &configuration) == 0,
            stat(brokerFolder + "/rabbit_serial", &serial) == 0,
            configuration.st_mtim.tv_sec > serial.st_mtim.tv_sec
        else { return nil }
        return settings.configurationFile
    }

    /// The files of others in the broker's folder. RabbitMQ deletes them when it joins a cluster.
    package func strangers() throws(LocalProblem) -> [String] {
        let own = brokerFolder
        return try Self.names(in: own).filter { !Self.isRabbits($0) && !Self.spare.contains($0) }
            .map { own.hasSuffix("/") ? own + $0 : own + "/" + $0 }
    }

    private func place(in path: String) -> String {
        places.first { Self.isUsed(path + "/" + $0, by: node) } ?? places[0]
    }

    private func data(in path: String, _ mark: NodeFolder.Mark) throws(LocalProblem) -> ServerData {
        let place = place(in: path)
        let own = path + "/" + place
        let names = try Self.names(in: own).filter(Self.isRabbits)
        var data = ServerData()
        guard Self.name(of: place) == node.text || Self.isUsed(own, by: node) else {
            if names.contains(where: Self.dataNames.contains) {
                data.doubts = [
                    "\(own) has data of RabbitMQ that may be of another broker than \(node)"
                ]
            }
            return data
        }
        // A join that was interrupted before the next start leaves only Mnesia's schema. `mayStart` takes
        // that for an empty disk, so the agent must too, or neither a person nor Muster could start it.
        let hasOnlySchema = !mark.hasData && names.filter(Self.dataNames.contains) == ["schema.DAT"]
        for name in names {
            let file = place.isEmpty ? name : place + "/" + name
            if Self.dataNames.contains(name), !hasOnlySchema {
                try data.add(file, in: path)
            } else {
                try data.addCompanion(file, in: path)
            }
        }
        let beside = place.dropLast(Self.name(of: place).count)
        try data.addCompanion("\(beside)\(node)-feature_flags", in: path)
        // The broker has run, and its data has never been seen in its place.
        if data.isBlank, mark.member != nil, !mark.hasData, let other = search(path, levels: 2) {
            data.doubts = [
                "\(other) may be the folder of the broker; if it is, name it with --data"
            ]
        }
        return data
    }

    /// A folder below this one with data of the broker, which may be a copy.
    private func search(_ path: String, levels: Int) -> String? {
        guard levels > 0 else { return nil }
        // Folders of other users cannot be read, and are not the broker's.
        let names = ((try? LocalFile.names(in: path)) ?? []).filter { $0 != "muster-aside" }
        return names.lazy.map { path + "/" + $0 }.compactMap { inner in
            Self.isUsed(inner, by: node) ? inner : search(inner, levels: levels - 1)
        }.first
    }

    private static func names(in path: String) throws(LocalProblem) -> [String] {
        try LocalFile.status(of: path + "/.") == nil ? [] : try LocalFile.names(in: path)
    }

    /// Mnesia and the plugin for MQTT name their files after tables and virtual hosts.
    private static func isRabbits(_ name: String) -> Bool {
        dataNames.contains(name) || otherNames.contains(name) || name.hasSuffix(".DCD")
            || name.hasSuffix(".DCL")
            || name.hasPrefix("rabbit_") && [".TMP", ".DMP"].contains(where: name.hasSuffix)
            || name.hasPrefix("mqtt_retained_")
    }
}
