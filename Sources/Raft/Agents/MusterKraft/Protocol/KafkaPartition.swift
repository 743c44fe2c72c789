package import MusterModel

/// A partition of a topic, as a broker knows it.
package struct KafkaPartition: Hashable, Sendable {
    var topic: String
    var index: Int32
    /// The numbers of the brokers.
    var replicas: [Int32]
    var inSync: [Int32]
    /// Nil if the agent's user may not read them.
    var settings: TopicRules?

    /// The settings of a topic that say what its partitions can do without.
    struct TopicRules: Hashable, Sendable {
        /// `min.insync.replicas`: with fewer replicas in sync, writes with `acks=all` fail.
        var inSyncMin: Int
        /// `unclean.leader.election.enable`: a replica may lead although it lacks messages.
        var electsUncleanLeaders: Bool
    }

    package init(topic: String, index: Int32, replicas: [Int32], inSync: [Int32]) {
        self.topic = topic
        self.index = index
        self.replicas = replicas
        self.inSync = inSync
    }

    /// How many replicas must be in sync. Kafka never demands more than the partition has.
    private var needed: Int {
        guard let settings else { return replicas.count == 2 ? 1 : replicas.count / 2 + 1 }
        return max(1, min(settings.inSyncMin, replicas.count))
    }

    /// The partition for Muster's proof.
    package var protected: ProtectedGroups {
        var group = ProtectedGroups(
            "\(topic)-\(index)", copies: inSync.map(KraftSeat.node),
            behind: replicas.filter { !inSync.contains($0) }.map(KraftSeat.node),
            needed: UInt32(needed))
        // A server keeps its partitions when it loses its vote.
        group.outlivesRemoval = true
        group.kind = "partition"
        // Kafka takes a replica into the in-sync replicas when it has reached the leader's high watermark.
        (group.isProved, group.wanted) = (true, UInt32(clamping: replicas.count))
        // If a replica that is behind takes over, the returning one drops what that one lacks.
        let mayBeCut =
            settings?.electsUncleanLeaders ?? true && inSync.count < 2 && replicas.count > 1
        group.storage = mayBeCut ? nil : .disk
        return group
    }

    /// What the restart of a broker does to it; nil if writes with `acks=all` go on.
    ///
    /// - Parameter running: the brokers that are known to run.
    func harm(ofRestarting broker: Int32, running: Set<Int32>) -> Harm? {
        let remaining = inSync.count { $0 != broker && running.contains($0) }
        if remaining >= needed { return nil }
        return protected.harm(without: KraftSeat.node(of: broker), isRestart: true)
    }
}
