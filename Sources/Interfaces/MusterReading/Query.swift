package import MusterCommandLine
import MusterCore
package import MusterJournal
package import MusterLog
package import MusterModel
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

/// A query of the projection. It is read directly from the log, so that it also works without a
/// manager.
///
/// Its answers are true as of one moment, `now`, however long the reading takes.
package struct Query {
    /// The clusters that a query is about.
    package struct Scope: Sendable {
        /// Nil: all clusters, or the only one.
        package let cluster: ClusterID?
        /// Whether the caller has named the cluster itself, and not through a setting.
        package let isExplicit: Bool

        package init(cluster: ClusterID?, isExplicit: Bool) {
            self.cluster = cluster
            self.isExplicit = isExplicit
        }
    }

    /// Returns the evidence that a server has in memory.
    package typealias KeptEvidence = @Sendable ([ClusterID]) async -> [ClusterID: Evidence]

    package let log: any EventLog
    package let projection: Projection
    package let scope: Scope
    /// The clock, and the place for warnings.
    package let context: ProcessContext
    /// Nil if the evidence has to be read from the log.
    let keptEvidence: KeptEvidence?
    /// When the reading of the projection began, by the clock of this machine.
    package let asked: Timestamp
    /// The append time of the newest journal record in the answer; nil if there is none.
    package let newest: Timestamp?
    /// Whether a command has to name its cluster.
    package let hasSeveralClusters: Bool

    /// - Parameter asked: nil if the projection is current.
    package init(
        _ log: any EventLog, _ projection: Projection, _ scope: Scope, _ context: ProcessContext,
        keptEvidence: KeptEvidence? = nil, asked: Timestamp? = nil
    ) {
        self.log = log
        self.projection = projection
        self.scope = scope
        self.context = context
        self.keptEvidence = keptEvidence
        self.asked = asked ?? Timestamp(milliseconds: context.now())
        // Both need a look at every cluster that the log has ever had.
        hasSeveralClusters =
            projection.hasLeftOutClusters || projection.reader.clusters.count { $0.fold.isKept } > 1
        newest = projection.reader.clusters.reduce(projection.newest) { newest, cluster in
            max(newest ?? cluster.fold.at, cluster.fold.at)
        }
    }

    /// The requested cluster, or all clusters in the order of their names.
    package func clusters() throws -> [ClusterState] { try folds().map(\.described) }

    /// The same as the fold has them, which needs no description of a list.
    package func folds() throws -> [AnyCluster] {
        guard let name = scope.cluster else { return projection.keptFolds }
        // A cluster that was removed still has a history.
        guard let found = decidedFold(name) else { throw Self.unknown(name) }
        return [found]
    }

    /// The state of a cluster; nil if it has no decision.
    package func decided(_ name: ClusterID) -> ClusterState? { decidedFold(name)?.described }

    /// The same as the fold has it.
    package func decidedFold(_ name: ClusterID) -> AnyCluster? {
        projection.reader.fold(of: name).flatMap { $0.head.sequence.value > 0 ? $0 : nil }
    }

    /// The requested cluster, or the only one.
    package func cluster() throws -> ClusterState { try fold().described }

    /// The same as the fold has it.
    package func fold() throws -> AnyCluster {
        let found = try folds()
        if found.count > 1 {
            throw CommandError.usage(
                "the log contains \(found.count) clusters: \(Self.list(found))",
                advice: "choose one with --cluster NAME or MUSTER_CLUSTER")
        }
        guard let only = found.first else {
            throw CommandError(
                .notFound, "the log \(log.url) contains no clusters yet",
                advice:
                    "publish a nodeUp or run `muster configure --cluster NAME`; a manager must be "
                    + "running: `muster managers`")
        }
        return only
    }

    /// The number of partitions among which the clusters are distributed.
    package var shares: Int32 { Int32(clamping: projection.reader.header?.partitions ?? 1) }

    /// Whether suggested commands have to name the cluster, or this command has named it.
    package var namesCluster: Bool {
        scope.isExplicit || hasSeveralClusters
    }

    /// The error for a cluster that does not exist.
    package static func unknown(_ cluster: ClusterID) -> CommandError {
        CommandError(
            .notFound, "there is no cluster \"\(cluster.text)\" in this log",
            advice: "`muster clusters` lists the clusters")
    }

    /// The error for a node that does not exist.
    package static func unknown(_ node: NodeID, in state: ClusterState) -> CommandError {
        let story = CommandText("why", node.text, of: state.id).description
        return CommandError(
            .notFound, "there is no node \"\(node.text)\" in cluster \"\(state.id.text)\"",
            advice: state.newestTombstone(of: node) == nil
                ? "`\(CommandText("nodes", of: state.id).description)` lists the nodes"
                : "it was removed and forgotten; `\(story)` tells its story")
    }

    private static func list(_ clusters: [AnyCluster]) -> EscapedText {
        let names = clusters.prefix(8).map { EscapedText($0.id.text) }
        let rest: EscapedText = clusters.count > 8 ? ", …" : ""
        return EscapedText.joined(names, by: ", ") + rest
    }

    /// The moment that the answers are about: when the query began, or the time of the newest
    /// record if that is later.
    package var now: Timestamp { max(newest ?? .zero, asked) }

    /// The present time of the log, for a command that has followed the journal since `now`.
    package var present: Timestamp { max(now, Timestamp(milliseconds: context.now())) }

    /// The time of the newest decision of all clusters; nil before the first one.
    package var lastDecision: Timestamp? {
        projection.reader.clusters.lazy.filter { $0.fold.head.sequence.value > 0 }
            .map(\.fold.at).max()
    }

    /// Prints how much was read, and the age of the last decision.
    package func sayFreshness() {
        let records = counted(projection.recordCount, "record")
        let counts: EscapedText =
            projection.snapshotCount == 0
            ? "\(records)" : "\(counted(projection.snapshotCount, "snapshot")) and \(records)"
        let last = lastDecision.map { decided -> EscapedText in
            let age = max(0, context.now() - decided.milliseconds)
            return "the last decision was \(DurationText.text(milliseconds: age)) ago"
        }
        context.note("read just now (\(counts)); \(last ?? "there is no decision yet")")
    }

    /// Follows the journal from the end of the query, as long as `body` runs.
    package func follow<Result>(
        withEvents: Bool = false, _ body: (JournalFollower) async throws -> Result
    ) async throws -> Result {
        try await log.withReader {
            try await body(JournalFollower(projection, $0, withEvents: withEvents))
        }
    }
}
