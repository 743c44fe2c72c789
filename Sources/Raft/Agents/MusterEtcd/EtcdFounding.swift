package import MusterAgent
package import MusterModel
package import MusterRuntime
package import MusterWire

/// Forms a new cluster with one member, which the others then join like any node.
///
/// Only the first founder does so, and only if everything says that there has never been a cluster: the
/// log, the disks of all founders, and the other servers.
package struct EtcdFounding: Sendable {
    private let founders: [NodeID]
    private let data: String
    private let options: EtcdOptions

    package init(founders: [NodeID], data: String, options: EtcdOptions) {
        self.founders = founders
        self.data = data
        self.options = options
    }

    /// Returns when this disk has data, or when the task is cancelled.
    package func run(_ roster: RosterReader, logger: Logger) async {
        var said: String?
        while !Task.isCancelled {
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .seconds(1))
            // The agent itself reports a log that does not answer.
            guard let mark = NodeFolder.mark(in: data), let nodes = try? await roster.members()
            else {
                continue
            }
            guard mark.engine == nil, NodeFolder.holdsNoData(data, of: mark, EtcdDisk.engine) else {
                return
            }
            var obstacle = obstacle(in: nodes, for: mark.identity)
            if obstacle == nil { obstacle = await runningServer() }
            if let obstacle {
                if obstacle != said { logger.notice("no new cluster is formed: \(obstacle)") }
                said = obstacle
                continue
            }
            logger.notice("all founders are empty, and no cluster is known: a new one is formed")
            // The id of the cluster follows from the token, so no other disk can form the same one.
            let token = "\(KeptEtcd.token)=\(mark.identity.store)"
            _ = await SupervisorOrders(in: data).with([token]).startServer()
            // If etcd cannot start, it says why, and the disk stays empty.
            try? await Task.sleep(for: .seconds(10))
        }
    }

    /// What the members view has against a new cluster; nil if nothing.
    package func obstacle(in nodes: SortedMap<NodeID, MemberRecord>, for own: NodeIdentity)
        -> String?
    {
        if let used = nodes.values.first(where: { !$0.isFresh }) {
            return "\(used.node) has data, or the log knows a cluster"
        }
        if let absent = founders.first(where: { nodes[$0]?.liveness != .up }) {
            return "the founder \(absent) is not up"
        }
        let isCurrent = nodes[own.node].map { $0.store == own.store && $0.start == own.start }
        return isCurrent == true ? nil : "no manager has seen this start yet"
    }

    private func runningServer() async -> String? {
        for url in options.others {
            guard let place = HTTPPlace(url).flatMap({ HTTPPlace("tcp://" + $0.authority) }) else {
                continue
            }
            // Only a server that listens speaks against a new cluster.
            if (try? await HTTPExchange(place: place, limit: options.limit).run()) != nil {
                return "a server listens at \(url)"
            }
        }
        return nil
    }
}
