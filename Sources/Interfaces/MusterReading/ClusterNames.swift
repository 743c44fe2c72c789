package import MusterCommandLine
import MusterCore
package import MusterJournal
package import MusterLog
package import MusterModel
package import MusterRuntime
import MusterState
import MusterViews

/// Distinguishes the name of a new cluster from a typing error in an existing name.
package struct ClusterNames {
    private var known: [ClusterID]
    /// Whether the names of all clusters are known. Otherwise none is taken for new.
    private var isComplete = true
    /// The clusters whose kind is decided.
    private var kinds: [ClusterID: Kind] = [:]

    /// The kind of a cluster.
    package enum Kind {
        case list, raft
        /// Its first node will decide.
        case open
    }

    package init(known: [ClusterID]) { self.known = known }

    /// The clusters of a log; none before a manager has worked on it. A user with the right to
    /// publish events may have no right to read the journal.
    ///
    /// - Parameter name: the only name that will be asked about. If its cluster exists, no other is read.
    package init(of log: any EventLog, about name: ClusterID? = nil) async throws {
        var loader = ProjectionLoader()
        (loader.cluster, loader.describesLists) = (name, false)
        do {
            var projection = try await loader.load(log)
            if let name, projection.reader.fold(of: name)?.isKept != true {
                loader.cluster = nil
                projection = try await loader.load(log)
            }
            self.init(known: projection.keptFolds.map(\.id))
            for cluster in projection.reader.clusters.map(\.fold) where !cluster.isKindOpen {
                kinds[cluster.id] = cluster.raft == nil ? .list : .raft
            }
        } catch ProjectionError.empty {
            self.init(known: [])
        } catch LogError.permission {
            self.init(known: [])
            isComplete = false
        }
    }

    /// Warns on standard error if a new cluster would have a name similar to an existing one.
    ///
    /// - Throws: an error for a new name that begins or ends with a space.
    @discardableResult
    package static func check(_ name: ClusterID, _ call: Invocation, _ log: any EventLog)
        async throws -> ClusterNames
    {
        var names = try await ClusterNames(of: log, about: name)
        try names.refuseOuterSpace(name)
        if let warning = names.warning(of: name) { call.output.note(warning) }
        return names
    }

    /// Nil if this user may not read that.
    package func kind(of name: ClusterID) -> Kind? { isComplete ? kinds[name] ?? .open : nil }

    /// - Throws: an error for a new name that begins or ends with a space.
    package func refuseOuterSpace(_ name: ClusterID) throws(CommandError) {
        guard isSlip(name) else { return }
        throw .usage(
            "the cluster name \"\(name.text)\" begins or ends with a space",
            advice: "remove the space")
    }

    /// Whether a new cluster's name begins or ends with a space.
    package func isSlip(_ name: ClusterID) -> Bool {
        let ends = [name.text.unicodeScalars.first, name.text.unicodeScalars.last]
        return isNew(name) && ends.contains { $0?.properties.isWhitespace ?? false }
    }

    private func isNew(_ name: ClusterID) -> Bool { isComplete && !known.contains(name) }

    /// A warning for a new name that is probably a typing error. It is given once for each name.
    package mutating func warning(of name: ClusterID) -> EscapedText? {
        guard isNew(name) else { return nil }
        let near = known.first { Spelling.areSimilar($0.text, name.text) }
        known.append(name)
        return near.map { near in
            """
            warning: "\(name.text)" is a new cluster, but "\(near.text)" exists; if the name is \
            wrong, stop this command and delete the new cluster: \
            `\(CommandText("forget", of: name).description)`
            """
        }
    }
}

extension Projection {
    /// The clusters that are not forgotten, in the order of their names.
    package var keptClusters: [ClusterState] { keptFolds.map(\.described) }

    /// The same as the fold has them.
    package var keptFolds: [AnyCluster] {
        reader.clusters.lazy.map(\.fold).filter(\.isKept).sorted { $0.id < $1.id }
    }
}
