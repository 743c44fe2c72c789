internal import MusterModel

// Whether a node continues with its store, or begins a new one.

extension NodeFolder {
    /// The identity of the next start. If the member's data is gone, or the engine has another disk
    /// here, it is a new store, with the reason.
    static func next(
        _ mark: Mark, _ path: String, _ disk: EngineDisk?
    ) throws(LocalProblem) -> (mark: Mark, reason: String?) {
        let isKept =
            if let stores = disk?.stores {
                try stores.isKept(path, mark)
            } else {
                try mark.hasData ? !serverData(path, mark, disk).isLost : true
            }
        guard isKept else {
            let identity = try fresh(mark.identity.node, after: mark.identity.store, path, disk)
            let reason = "\(path) does not contain the data of the node any more"
            return (Mark(cluster: mark.cluster, identity: identity), reason)
        }
        var next = mark
        next.identity.start = next.identity.start.next
        return (next, nil)
    }

    /// The identity in a folder without the agent's files.
    ///
    /// An engine's id of the disk may have been a store before. Beginning at the first start with it
    /// would make this process look older than its predecessor.
    static func unmarked(
        _ path: String, _ cluster: ClusterID, _ node: NodeID, _ known: NodeIdentity?,
        _ disk: EngineDisk?
    ) throws(LocalProblem) -> (mark: Mark, reason: String?) {
        if let known, disk?.stores != nil {
            return try next(Mark(cluster: cluster, identity: known, hasData: true), path, disk)
        }
        let identity = try fresh(node, after: nil, path, disk)
        return (Mark(cluster: cluster, identity: identity), "\(path) contained no identity")
    }

    static func fresh(
        _ node: NodeID, after earlier: StoreID?, _ path: String, _ disk: EngineDisk?
    ) throws(LocalProblem) -> NodeIdentity {
        var random = SystemRandomNumberGenerator()
        let store =
            try disk?.stores?.next(path, earlier)
            ?? Identifier(high: random.next(), low: random.next())
        return NodeIdentity(node: node, store: store, start: Incarnation(1))
    }

    /// Stamps the folder with the server's data, if it exists, and durably notes that the store has
    /// data.
    ///
    /// - Parameter known: the identity at the time when the disk was checked.
    package func stamp(_ folder: String, as known: Mark) throws(LocalProblem) {
        guard !known.hasData, try StoreStamp(known.identity.store, in: folder).write() else {
            return
        }
        var new = known
        new.hasData = true
        try correct(known, to: new)
    }
}
