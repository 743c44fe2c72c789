import MusterCommandLine
import MusterJournal
import MusterLog
import MusterModel
import MusterRuntime
import MusterViews
import MusterWire

enum ReplayCommand {
    static let command = Command(
        "replay", "rebuild the state of all clusters from the start of the journal",
        discussion: """
            Reads all records and uses no snapshots. The command prints the duration, the clusters \
            and a hash of the result: SHA-256 over the states of all clusters in the format of \
            snapshots, ordered by the bytes of their names. The same journal has the same \
            hash in all releases that print the same hash version. The command ends with exit code 3 if a cluster cannot be read to its end.
            """,
        examples: [
            .init("replay", "rebuild the state of all clusters"),
            .init("replay -o json", "print the result for a program"),
        ],
        options: [CommonOptions.copies],
        exitCodes: [.unhealthy, .notFound, .notPermitted],
        result: .page(Replay.self, rows: "clusters", name: "cluster", isOfPast: true)
    ) { call in
        try await call.withPast { log in
            let start = ContinuousClock.now
            var loader = ProjectionLoader()
            loader.usesSnapshots = false
            let progress = RecordProgress("replaying", call)
            defer { progress.end() }
            loader.onProgress = progress.update
            let projection = try await loader.load(log)
            progress.end()
            let replay = Replay(projection, elapsed: ContinuousClock.now - start)
            try call.show(replay)
            for trouble in replay.troubles { call.output.note("warning: \(trouble.sentence)") }
            return replay.troubles.isEmpty ? .ok : .unhealthy
        }
    }
}

private struct Replay: ResultObject {
    let projection: Projection
    let elapsed: Duration
    let troubles: [JournalTrouble]
    let clusters: [Cluster]
    let hash: Hash

    init(_ projection: Projection, elapsed: Duration) {
        self.projection = projection
        self.elapsed = elapsed
        let troubles = JournalTrouble.all(in: projection)
        self.troubles = troubles
        var all: [UInt8] = []
        clusters = projection.clusters.map { state in
            let json = state.json(capacity: 16 << 10)
            all += json
            return Cluster(
                state: state, stateHash: SHA256.hash(of: json),
                trouble: troubles.first { $0.cluster == state.id }?.sentence.text)
        }
        hash = SHA256.hash(of: all)
    }

    static let form = ResultForm<Replay>([
        .init("records", "number of journal records") { $0.projection.recordCount },
        .init("accepted", "records that extend the chain of their cluster") {
            $0.projection.reader.acceptedCount
        },
        .init("void", "records that extend no chain, and therefore have no effect") {
            $0.projection.reader.voidCount
        },
        .init("elapsed", "the duration", title: "time") { $0.elapsed },
        .init("rate", "records per second", title: "records per second") {
            $0.projection.recordCount * 1000 / UInt64(max(1, $0.elapsed.milliseconds))
        },
        .init("hash", "SHA-256 over the states of all clusters", title: "state hash") { $0.hash },
        .init(
            "hashVersion", "hashes of different versions cannot be compared", title: "hash version"
        ) { _ in
            Int(Checkpoint.foldVersionOfProgram)
        },
        .init("clusters", "the clusters, by name", .table(nil, empty: "no clusters")) {
            $0.clusters
        },
    ])

    struct Cluster: ResultObject {
        let state: ClusterState
        let stateHash: Hash
        let trouble: String?

        static let form = ResultForm<Cluster>([
            .init("cluster", "the cluster's name") { $0.state.id },
            .init("seq", "the number of the newest decision") { $0.state.head.sequence },
            .init("at", "the time of that decision", title: "decided") { $0.state.at },
            .init("nodes", "number of known nodes") { $0.state.nodes.count },
            .init("groups", "number of groups") { $0.state.groups.count }.onlyForRaft,
            .listVersion { $0.state.listVersion },
            .init("head", "the hash of the newest decision's record", .wide) {
                $0.state.head.hash
            },
            .init("stateHash", "SHA-256 over the state of the cluster") { $0.stateHash },
            .init("trouble", "the reason why the cluster cannot be read to its end", .wide) {
                $0.trouble
            },
        ])
    }
}
