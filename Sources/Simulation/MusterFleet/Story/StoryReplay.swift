internal import MusterJournal
package import MusterLog
package import MusterModel
internal import MusterWire

/// The end of a story: the state of its cluster is rebuilt from the first record of the journal,
/// without snapshots, and compared with the live one.
package struct StoryReplay: Sendable {
    /// The decision after which the states were compared.
    package let sequence: SequenceNumber
    /// The hash of both states, as `muster replay` computes it.
    package let hash: Hash

    /// Decisions that are newer than the live state are not compared.
    ///
    /// - Throws: `StoryFailure` if the journal leads to another state, and errors of the log.
    package init(of log: any EventLog, comparedWith live: ClusterState) async throws {
        var rebuilt: ClusterState?
        var loader = ProjectionLoader()
        loader.usesSnapshots = false
        loader.cluster = live.id
        loader.onAccepted = { _, cluster in
            guard cluster.id == live.id, cluster.head.sequence == live.head.sequence else { return }
            rebuilt = cluster.described
        }
        _ = try await loader.load(log)
        guard let rebuilt, rebuilt == live else {
            throw StoryFailure(
                "the journal does not lead to the live state after decision \(live.head.sequence)")
        }
        sequence = rebuilt.head.sequence
        hash = SHA256.hash(of: rebuilt.json())
    }
}
