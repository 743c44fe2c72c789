internal import MusterCommandLine
internal import MusterJournal
internal import MusterLogChoice
internal import MusterReading
internal import MusterRequests

/// Lets the library read and ask in the same way as the commands.
struct ClientRequester: Requester {
    let cluster: Cluster

    var context: ProcessContext { ProcessContext(words: []) }
    var isAuthenticated: Bool { false }
    var credential: String? { nil }
    var isInShell: Bool { false }

    func query() async throws -> Query {
        var loader = ProjectionLoader()
        loader.cluster = cluster.id
        return Query(
            cluster.log, try await loader.load(cluster.log),
            Query.Scope(cluster: cluster.id, isExplicit: true), context)
    }

    func withQuery<Result>(for access: LogChoice.Access, _ body: (Query) async throws -> Result)
        async throws -> Result
    {
        try await body(query())
    }
}
