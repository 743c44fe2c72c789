/// How often was the cluster's data restored from a backup? `EtcdPast` explains how agents notice that.
struct EtcdRestores: Sendable {
    /// The furthest state of the cluster's data that was seen, and what of it is on the disk.
    var past: EtcdPast?
    var saved: EtcdPast?
    /// A restore that this agent has noticed, until the count in etcd includes it.
    private(set) var uncounted: EtcdPast?

    /// Whether the server has less than was seen before. It may only be behind, so a majority has to tell.
    func suspectsRestore(in probe: EtcdProbe) -> Bool {
        guard let past, past.cluster == probe.own.cluster else { return false }
        let counted = count(in: probe)
        return counted <= past.restores && past.isAhead(of: probe.own, restores: counted)
    }

    /// Notes a probe, and returns the number of restores.
    mutating func note(_ probe: EtcdProbe) -> UInt64 {
        let counted = count(in: probe)
        if let uncounted, uncounted.cluster == probe.own.cluster, counted < uncounted.restores {
            return uncounted.restores
        }
        uncounted = nil
        if let past, suspectsRestore(in: probe) {
            guard let own = probe.ownAfterMajority else { return past.restores }
            if past.isAhead(of: own, restores: counted) {
                uncounted = EtcdPast(own, restores: past.restores + 1)
                return past.restores + 1
            }
        }
        past = EtcdPast(probe.ownAfterMajority ?? probe.own, restores: counted)
        return counted
    }

    /// The count in etcd. Keys that cannot be read do not show that it has fallen.
    private func count(in probe: EtcdProbe) -> UInt64 {
        guard let keys = probe.keys else {
            return past?.cluster == probe.own.cluster ? past?.restores ?? 0 : 0
        }
        return EtcdPast.restores(of: probe.own.cluster, in: keys.restored)
    }
}
