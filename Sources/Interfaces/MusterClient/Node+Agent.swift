internal import MusterAgent
internal import MusterModel
internal import MusterRuntime

extension Node {
    /// Checks the settings, and opens the data directory on its own thread, because that waits for the disk.
    func openFolder(for cluster: ClusterID) async throws -> NodeFolder {
        let id = try checkedName()
        guard keepsData else {
            throw ClientError.invalid(
                "only a node in a list of members can do without a data directory")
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
