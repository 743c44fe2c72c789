internal import MusterFindings
package import MusterJournal
internal import MusterList
package import MusterModel

/// A heartbeat from a process that its list does not know. Managers record nothing about it.
package struct StrayHeartbeat {
    /// What the list knows instead.
    private enum Kind: CaseIterable {
        case unknownNode
        /// The heartbeat counts for the node, but the list has missed what its start has said.
        case laterStart
        case otherProcess
    }

    private let kind: Kind
    private let node: NodeID
    private let mark: ProcessMark
    private let knownMark: ProcessMark

    /// A `nodeUp` may reach the log later than the first heartbeats, and a last heartbeat later than the end of
    /// its process.
    package static let grace: Duration = .seconds(2)

    /// Nil if the list knows the process, or if that may have ended.
    ///
    /// - Parameter cluster: nil if it has no decision.
    package init?(_ heartbeat: Heartbeat, at time: Timestamp, in cluster: AnyCluster?) {
        let known = cluster?.list?.nodes[heartbeat.identity.node]
        guard let kind = Self.kind(of: heartbeat.mark, at: time, beside: known) else { return nil }
        self.kind = kind
        (node, mark) = (heartbeat.identity.node, heartbeat.mark)
        knownMark = known?.profile.mark ?? ProcessMark()
    }

    private static func kind(of mark: ProcessMark, at time: Timestamp, beside known: ListedNode?)
        -> Kind?
    {
        guard let known else { return .unknownNode }
        if time < known.started + grace { return nil }
        if known.rival?.isMeant(by: mark, beside: known.profile.mark) == true { return nil }
        switch mark.relation(to: known.profile.mark) {
        case .same: return nil
        case .successor: return .laterStart
        case .predecessor, .other: return .otherProcess
        }
    }

    /// One problem for each kind, so that a thousand nodes fit on a screen.
    ///
    /// - Parameters:
    ///   - strays: one for each node of the cluster.
    ///   - isDecided: whether the cluster has a decision.
    package static func problems(_ strays: [Self], in cluster: ClusterID, isDecided: Bool)
        -> [Problem]
    {
        Kind.allCases.compactMap { kind in
            let alike = strays.filter { $0.kind == kind }.sorted { $0.node < $1.node }
            guard let first = alike.first else { return nil }
            let others = alike.dropFirst().map(\.node.text)
            return Problem(
                .nodeUnannounced,
                first.cause(in: cluster)
                    + (others.isEmpty ? "" : "; similar: \(Messages.brief(others))"),
                steps: first.steps, cluster: isDecided ? cluster : nil, nodes: alike.map(\.node))
        }
    }

    private func cause(in cluster: ClusterID) -> String {
        switch kind {
        case .unknownNode:
            "\(node)\(ListSentences.words(mark)) sends heartbeats, but the cluster \(cluster) has no nodeUp of it"
        case .laterStart:
            "\(node) sends heartbeats of start \(mark.start?.value ?? 0), but its last nodeUp was of start \(knownMark.start?.value ?? 0)"
        case .otherProcess:
            "a process\(Self.words(mark)) sends heartbeats as \(node), but that name belongs to the process\(Self.words(knownMark))"
        }
    }

    private var steps: [String] {
        switch kind {
        case .unknownNode:
            [
                "restart \(node), or publish its nodeUp again",
                "if that does not help, check its cluster and its name, and run `muster quarantine list`",
            ]
        case .laterStart: ["restart \(node), or publish its nodeUp again"]
        case .otherProcess:
            [
                "if that process should be \(node), restart it, or publish its nodeUp again",
                "otherwise stop it, or give it a name of its own",
            ]
        }
    }

    private static func words(_ mark: ProcessMark) -> String {
        ListSentences.words(mark) + (mark.start.map { " with start \($0)" } ?? "")
    }
}
