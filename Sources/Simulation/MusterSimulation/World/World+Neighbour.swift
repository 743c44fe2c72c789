internal import MusterFleet
internal import MusterManager
internal import MusterModel
internal import MusterTesting
internal import MusterWire

// In some rough worlds another cluster uses the same partition of the journal. It has fewer
// decisions and older snapshots, and its chain is checked too.

extension World {
    /// A name that belongs to the same partition.
    static func neighbour(of home: Int32) -> ClusterID {
        let names = ["billing", "stock", "users", "search", "mail", "carts", "logs", "quotes"]
        let all = names.map { ClusterID(unchecked: $0) }
        let count = UInt32(partitions)
        return all.first { Partitioner.partition(of: $0, count: count) == home } ?? all[0]
    }

    /// Sends a request to the other cluster.
    mutating func disturbNeighbour() {
        guard let name = neighbour?.cluster, !isCalm else { return }
        let node = NodeID(unchecked: "x\(1 + dice.pick(3))")
        let lasting = dice.time(500, 60_000)
        let action: Request.Action
        switch dice.pick(5) {
        case 0: action = .pause(lasting: lasting)
        case 1: action = .resume
        case 2: action = .hold(node: node, lasting: lasting)
        case 3: action = .remove(node: node)
        default:
            var patch = PolicyPatch()
            patch.votersMin = UInt32(1 + dice.pick(3))
            action = .configure(patch)
        }
        request(action, of: name)
        add(.neighbour, in: dice.time(200, 6000))
    }

    /// The first broken promise of either chain.
    var breach: Breach? { reference.found.first ?? neighbour?.found.first }

    /// The first difference between a manager's state and the accepted records, for either cluster.
    func disagreement(with loop: ManagerLoop, whole: Bool) -> Breach? {
        reference.disagreement(with: loop, whole: whole)
            ?? neighbour?.disagreement(with: loop, whole: whole)
    }
}
