import MusterAPI
import MusterCommandLine
import MusterCore
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

/// A query of the projection. It is read directly from the log, so that it also works without a
/// manager.
struct Query {
    let call: Invocation
    let log: any EventLog
    let projection: Projection
}

extension Query {
    /// Reads the projection from the log, or from the copies that `CommonOptions.copies` names, and
    /// runs `body` with it. Standard error shows how current the answer is.
    static func run(
        _ call: Invocation, _ body: (Query) async throws -> ExitCode
    ) async throws -> ExitCode {
        try await call.withHistory { log in
            let query = try await Query(call, log)
            // A server has no standard error for each client.
            if SharedLog.current == nil {
                query.sayFreshness()
                query.sayTroubles()
            }
            return try await body(query)
        }
    }

    init(_ call: Invocation, _ log: any EventLog) async throws {
        if let shared = SharedLog.current {
            self.init(call: call, log: log, projection: try await shared.projection())
            return
        }
        try await self.init(call, log, by: ProjectionLoader())
    }

    /// Reads only the partition of the requested cluster, if there is one.
    init(_ call: Invocation, _ log: any EventLog, by loader: ProjectionLoader) async throws {
        var loader = loader
        loader.cluster = try call.name(option: CommonOptions.cluster.name)
        let progress = ProgressBar("reading the journal", total: nil, call.context)
        defer { progress.end() }
        loader.onProgress = { done, _ in progress.update(Int64(clamping: done)) }
        self.init(call: call, log: log, projection: try await loader.load(log))
    }

    /// The partition of the cluster that `--cluster` names; nil: all partitions.
    static func partition(_ call: Invocation, _ log: any EventLog) async throws -> Int32? {
        guard let name: ClusterID = try call.name(option: CommonOptions.cluster.name) else {
            return nil
        }
        return try await log.partition(of: name)
    }

    /// The requested cluster, or all clusters in the order of their names.
    func clusters() throws -> [ClusterState] {
        guard let name: ClusterID = try call.name(option: CommonOptions.cluster.name) else {
            return projection.clusters.filter(\.isKept)
        }
        // A cluster that was removed still has a history.
        guard let found = decided(name) else { throw Self.unknown(name) }
        return [found]
    }

    /// The state of a cluster; nil if it has no decision.
    func decided(_ name: ClusterID) -> ClusterState? {
        projection.reader.state(of: name).flatMap { $0.head.sequence.value > 0 ? $0 : nil }
    }

    /// The requested cluster, or the only one.
    func cluster() throws -> ClusterState {
        let found = try clusters()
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
    var shares: Int32 { Int32(clamping: projection.reader.header?.partitions ?? 1) }

    /// Whether a command has to name its cluster.
    var hasSeveralClusters: Bool { projection.clusters.count(where: \.isKept) > 1 }

    /// Whether suggested commands have to name the cluster, or this command has named it.
    var namesCluster: Bool {
        if case .line = call.configuration[CommonOptions.cluster.name].origin { return true }
        return hasSeveralClusters
    }

    static func unknown(_ cluster: ClusterID) -> CommandError {
        CommandError(
            .notFound, "there is no cluster \"\(cluster.text)\" in this log",
            advice: "`muster clusters` lists the clusters")
    }

    static func unknown(_ node: NodeID, in state: ClusterState) -> CommandError {
        CommandError(
            .notFound, "there is no node \"\(node.text)\" in cluster \"\(state.id.text)\"",
            advice: "`\(CommandText("nodes", of: state.id).description)` lists the nodes")
    }

    private static func list(_ clusters: [ClusterState]) -> EscapedText {
        let names = clusters.prefix(8).map { EscapedText($0.id.text) }
        let rest: EscapedText = clusters.count > 8 ? ", …" : ""
        return EscapedText.joined(names, by: ", ") + rest
    }

    /// The append time of the newest journal record in the answer; nil if there is none.
    var newest: Timestamp? {
        projection.reader.clusters.reduce(projection.newest) { newest, cluster in
            max(newest ?? cluster.state.at, cluster.state.at)
        }
    }

    /// The time of the log: its newest record, or now if that is later.
    var now: Timestamp {
        max(newest ?? .zero, Timestamp(milliseconds: call.context.now()))
    }

    /// The time of the newest decision of all clusters; nil before the first one.
    var lastDecision: Timestamp? {
        projection.reader.clusters.lazy.filter { $0.state.head.sequence.value > 0 }
            .map(\.state.at).max()
    }

    func sayFreshness() {
        let records = counted(projection.recordCount, "record")
        let counts: EscapedText =
            projection.snapshotCount == 0
            ? "\(records)" : "\(counted(projection.snapshotCount, "snapshot")) and \(records)"
        let last = lastDecision.map { decided -> EscapedText in
            let age = max(0, call.context.now() - decided.milliseconds)
            return "the last decision was \(DurationText.text(milliseconds: age)) ago"
        }
        call.output.note("read just now (\(counts)); \(last ?? "there is no decision yet")")
    }

    /// Prints a warning for each cluster that could not be read to its end.
    func sayTroubles() {
        for trouble in JournalTrouble.all(in: projection) {
            call.output.note("warning: \(trouble.sentence)")
        }
    }
}
