package import MusterModel
internal import MusterState

/// Rule 8.8: which replicas should leave a nearly full disk, and where do they go?
///
/// A replica can leave if its size is known, and if another node has room for it without worsening
/// the group's spread over zones. Of these replicas, few are chosen, with at most twice the least
/// bytes that would do.
///
/// For example, a disk has 30 GB too much, and replicas of 400, 20, 15 and 1 GB. Those of 20 and
/// 15 GB leave.
package struct ReliefChooser {
    /// Why no replica can leave a disk.
    package enum Obstacle: Hashable, Sendable {
        case sizesUnknown
        /// No other node can take any of the replicas.
        case noRoom
        /// Only nodes of other zones could, and the groups would then be spread less well.
        case noRoomInZone(String)
    }

    /// A replica that can leave. `index` is the place of its group among all groups.
    typealias Candidate = (bytes: UInt64, index: Int)

    private let placement: Placement

    package init(_ placement: Placement) {
        self.placement = placement
    }

    /// The candidates that should leave to free `excess` bytes; all, if they are not enough.
    static func select(from candidates: [Candidate], toFree excess: UInt64) -> [Candidate] {
        var rest = candidates.sorted(by: <)
        var bytesOfRest = rest.reduce(Int128(0)) { $0 + Int128($1.bytes) }
        var (missing, selected) = (excess, [Candidate]())
        var smallestSufficient: Candidate?
        while true {
            while let largest = rest.last, largest.bytes >= missing {
                smallestSufficient = rest.removeLast()
                bytesOfRest -= Int128(largest.bytes)
            }
            // Finish with one replica, unless it is far too large and smaller ones will do.
            if let last = smallestSufficient, last.bytes / 2 <= missing || bytesOfRest < missing {
                return selected + [last]
            }
            guard let largest = rest.popLast() else { return selected }
            selected.append(largest)
            bytesOfRest -= Int128(largest.bytes)
            missing -= largest.bytes
        }
    }

    /// The move that takes the group's replica off the node; nil if the replica cannot leave.
    func move(
        off node: NodeID, of replicaNodes: [NodeID], _ requirements: Placement.TargetRequirements
    ) -> Placement.ChosenMove? {
        let others = replicaNodes.filter { $0 != node }
        guard requirements.bytes > 0, replicaNodes.contains(node),
            let new = target(remaining: others, current: replicaNodes, requirements),
            placement.gainInZoneDiversity(from: node, to: new, remaining: others) >= 0
        else { return nil }
        return Placement.ChosenMove(source: node, target: new, why: .space)
    }

    /// Why no move can help the node's disk; nil if one can, or if the disk needs none. It is also
    /// nil while replicas are leaving the disk.
    package func obstacle(toRelieving node: NodeID, in cluster: ClusterState) -> Obstacle? {
        guard let disk = placement.disk(of: node), disk.excessBytes > 0, disk.outgoingBytes == 0
        else { return nil }
        let sized = cluster.groups(of: node).compactMap { cluster.groups[$0] }
            .filter { $0.bytes > 0 }
        if sized.isEmpty { return .sizesUnknown }
        var obstacle = Obstacle.noRoom
        for group in sized {
            let requirements = Placement.TargetRequirements(bytes: group.bytes)
            if move(off: node, of: group.voters, requirements) != nil { return nil }
            if target(remaining: [], current: group.voters, requirements) != nil {
                obstacle = .noRoomInZone(placement.zone(of: node))
            }
        }
        return obstacle
    }

    private func target(
        remaining: [NodeID], current: [NodeID], _ requirements: Placement.TargetRequirements
    ) -> NodeID? {
        placement.bestTarget(remaining: remaining, current: current, requirements) { _, _ in 0 }
    }
}
