import MusterAPI
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime

// Makes queries from the options of a command.
extension Query {
    /// Reads the projection from the log, or from the copies that `CommonOptions.copies` names, and
    /// runs `body` with it. Standard error shows how current the answer is.
    ///
    /// - Parameter describesLists: see `ProjectionLoader`.
    static func run(
        _ call: Invocation, describesLists: Bool = true, _ body: (Query) async throws -> ExitCode
    ) async throws -> ExitCode {
        try await call.withHistory { log in
            let query = try await Query(call, log, describesLists: describesLists)
            // A server has no standard error for each client.
            if SharedLog.current == nil {
                if call.readsCopy {
                    try await SourcePeriod(of: log, call).say(call)
                } else {
                    query.sayFreshness()
                }
                query.sayTroubles()
            }
            return try await body(query)
        }
    }

    init(_ call: Invocation, _ log: any EventLog, describesLists: Bool = true) async throws {
        if let shared = SharedLog.current {
            try self.init(call: call, log: log, projection: await shared.projection())
            return
        }
        var loader = ProjectionLoader()
        loader.describesLists = describesLists
        try await self.init(call, log, by: loader)
    }

    /// Reads only the requested cluster, if there is one.
    init(_ call: Invocation, _ log: any EventLog, by loader: ProjectionLoader) async throws {
        var loader = loader
        loader.cluster = try call.name(option: CommonOptions.cluster.name)
        let progress = RecordProgress("reading the journal", call)
        defer { progress.end() }
        loader.onProgress = progress.update
        let asked = Timestamp(milliseconds: call.context.now())
        try self.init(call: call, log: log, projection: await loader.load(log), asked: asked)
    }

    /// Uses a projection that the command has read itself.
    init(call: Invocation, log: any EventLog, projection: Projection, asked: Timestamp? = nil)
        throws
    {
        self.init(
            log, projection, try Scope(call), call.context,
            keptEvidence: SharedLog.current?.keptEvidence, asked: asked)
    }

    /// The cluster that `--cluster` names, whether it exists or not; otherwise the only one of the log.
    static func clusterID(_ call: Invocation, _ log: any EventLog) async throws -> ClusterID {
        if let named: ClusterID = try call.name(option: CommonOptions.cluster.name) { return named }
        return try await Query(call, log, describesLists: false).fold().id
    }

    /// The partition of the cluster that `--cluster` names; nil: all partitions.
    static func partition(_ call: Invocation, _ log: any EventLog) async throws -> Int32? {
        guard let name: ClusterID = try call.name(option: CommonOptions.cluster.name) else {
            return nil
        }
        return try await log.partition(of: name)
    }

    /// Prints a warning for each cluster that could not be read to its end.
    func sayTroubles() {
        for trouble in JournalTrouble.all(in: projection) {
            context.note("warning: \(trouble.sentence)")
        }
    }
}

extension Query.Scope {
    /// The cluster of `--cluster`; all clusters for a command without this option.
    init(_ call: Invocation) throws {
        let option = CommonOptions.cluster.name
        let setting = call.configuration[option]
        let cluster: ClusterID? = setting.values.isEmpty ? nil : try call.name(option: option)
        self.init(cluster: cluster, isExplicit: setting.origin == .line(option: option))
    }
}
