import MusterJournal
import MusterLog
import MusterModel
import MusterRuntime
import MusterWire

/// Why a cluster could not be read completely.
struct JournalTrouble {
    let cluster: ClusterID
    let sentence: EscapedText

    /// The problems of all clusters in a projection, by cluster name.
    static func all(in projection: Projection) -> [JournalTrouble] {
        let reader = projection.reader
        let rootless = reader.rootless.sorted { $0.key < $1.key }.map { cluster, offset in
            JournalTrouble(
                cluster: cluster,
                sentence: """
                    the first decision of cluster \(cluster.text) is missing or was changed: the \
                    record at offset \(offset) of journal partition \
                    \(reader.partition(of: cluster) ?? 0) has no predecessor; restore the log \
                    from a copy
                    """)
        }
        return reader.clusters.compactMap { of($0) }.sorted { $0.cluster < $1.cluster } + rootless
    }

    /// The head of a chain in the format of command arguments: `SEQ:HASH`.
    static func text(_ head: Head) -> String { "\(head.sequence):\(head.hash)" }

    private static func advice(_ cluster: JournalReader.Cluster) -> EscapedText {
        guard case .damaged? = cluster.stopped, let beyond = cluster.beyond else { return "" }
        let rebase = CommandText("rebase", options: ["--past", text(beyond)], of: cluster.fold.id)
        return """
            ; restore the record from a copy of the log, or continue without it: \
            `\(rebase.description)`
            """
    }

    private static func of(_ cluster: JournalReader.Cluster) -> JournalTrouble? {
        let state = cluster.fold
        if let stopped = cluster.stopped {
            return JournalTrouble(
                cluster: state.id,
                sentence: """
                    cluster \(state.id.text) can be read only up to decision \
                    \(state.head.sequence): the next record, in journal partition \
                    \(cluster.partition), \(EscapedText(trusted: stopped.description))\
                    \(advice(cluster))
                    """)
        }
        guard let offset = cluster.cut.offset else { return nil }
        return JournalTrouble(
            cluster: state.id,
            sentence: """
                the chain of cluster \(state.id.text) is broken after decision \
                \(state.head.sequence): the record at offset \(offset) of journal partition \
                \(cluster.partition) extends a record that does not exist. If its append failed, the \
                next decision mends this. Otherwise a record was changed or deleted: run `muster \
                verify`, and if it finds one, stop the managers and restore the log from a copy
                """)
    }
}
