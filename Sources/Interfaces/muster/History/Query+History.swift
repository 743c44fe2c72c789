import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews

extension Query {
    /// Reads the journal from its start.
    ///
    /// - Parameter body: receives each accepted decision with the resulting state, partition by
    ///   partition; may throw to stop.
    /// - Returns: the clusters at the end of the history.
    static func history(
        _ call: Invocation, _ log: any EventLog,
        beforeApplying: Projection.Preview? = nil,
        _ body: @escaping Projection.Review
    ) async throws -> Query {
        let cluster: ClusterID? = try call.name(option: CommonOptions.cluster.name)
        var loader = ProjectionLoader()
        loader.usesSnapshots = false
        loader.withEvents = true
        loader.describesLists = false
        loader.beforeApplying = beforeApplying
        loader.onAccepted = { entry, state in
            if entry.cluster == cluster ?? entry.cluster { try body(entry, state) }
        }
        let query = try await Query(call, log, by: loader)
        if let cluster, query.projection.reader.index(of: cluster) == nil {
            throw Query.unknown(cluster)
        }
        return query
    }
}
