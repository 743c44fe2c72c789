/// Rule 8.8: how many of all replicas should each node have?
///
/// Shares follow the sizes of the disks, and are equal if no size is known. A disk of unknown size
/// gets replicas as if it were the smallest known disk, and gives them up as if it were the
/// largest. For the shares of the others, its size is estimated from the replicas that it has.
///
/// For example, n1 has 100 GB and 10 replicas, and n2 has 1 TB and 100 replicas. If n3 reports no
/// space, nothing moves as long as it has between 10 and 100 replicas.
struct FairShares {
    /// Sizes are rounded to this many parts of the smallest disk, so that tiny differences have no
    /// effect.
    private static let stepsPerSmallestDisk: UInt64 = 16
    /// A size counts as at most this factor away from the median, which limits the effect of an
    /// absurd value.
    private static let factorFromMedianMax: UInt64 = 16

    private let replicas: Int
    private var bytesPerStep: UInt64 = 1
    private var weightRange = 1...1
    /// The sums over the nodes whose sizes are known.
    private var known = (weight: 0, replicas: 0)
    private var weightOfAll = 0

    init(of replicas: Int, among hosts: [Placement.Host]) {
        self.replicas = replicas
        let totals = hosts.compactMap(\.disk?.trustedTotal).sorted()
        if let smallest = totals.first, let largest = totals.last {
            let median = totals[(totals.count - 1) / 2]
            let least = max(smallest, median / Self.factorFromMedianMax)
            bytesPerStep = max(1, least / Self.stepsPerSmallestDisk)
            let most = min(largest / bytesPerStep, median / bytesPerStep * Self.factorFromMedianMax)
            weightRange = Int(least / bytesPerStep)...Int(most)
        }
        for host in hosts where host.disk != nil {
            known = (known.weight + weight(of: host), known.replicas + host.replicas)
        }
        weightOfAll = hosts.reduce(0) { $0 + weight(of: $1) }
    }

    /// The load that the node would have in a perfectly balanced cluster. The two bounds differ
    /// only if the size of its disk is unknown.
    func share(of host: Placement.Host) -> (least: Int, most: Int) {
        if host.disk == nil {
            return (share(weight: weightRange.lowerBound), share(weight: weightRange.upperBound))
        }
        let exact = share(weight: weight(of: host))
        return (exact, exact)
    }

    private func share(weight: Int) -> Int {
        replicas * Placement.loadOfOneReplica * weight / max(1, weightOfAll)
    }

    private func weight(of host: Placement.Host) -> Int {
        let steps =
            if let disk = host.disk {
                Int(clamping: disk.trustedTotal / bytesPerStep)
            } else {
                (host.replicas * known.weight + known.replicas / 2) / max(1, known.replicas)
            }
        return min(max(steps, weightRange.lowerBound), weightRange.upperBound)
    }
}
