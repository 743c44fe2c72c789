package import MusterModel
package import MusterState

extension Placement {
    /// What placement has to know about a node.
    package struct Host: Hashable, Sendable {
        /// The node's current disk.
        package var store: StoreID
        /// The node's failure zone. All nodes without a zone count as one zone, with an empty name.
        package var zone: String
        /// Whether the node may keep the replicas that it has.
        package var mayKeepReplicas: Bool
        /// Whether the node is fit to receive more replicas now.
        package var canReceiveReplicas: Bool
        /// Whether the node can still vote: it is not down, its name is not used twice, and its
        /// disk has lost no entries.
        package var isUp: Bool
        /// Whether an operator has allowed removing the node's replicas even if no other node can
        /// take them.
        var mayDropReplicasWithoutSuccessor = false
        /// Whether the node is meant to be a permanent learner, so that placement leaves its
        /// learners alone.
        var keepsLearners = false
        /// How many voting replicas the node will have when all running moves have finished.
        package var replicas = 0
        /// How many groups the node leads.
        package var leaderCount = 0
        /// How many replicas are being moved to the node.
        package var incomingReplicas = 0
        /// Whether recent failed copies restrict giving the node new replicas.
        package var trust = PlacementTrust.full
        /// Whether recent failures to keep a leadership restrict giving the node new leaderships.
        package var trustAsLeader = PlacementTrust.full
        /// The node's disk space; nil if its agent does not report that.
        package var disk: Disk?
        /// The load that the node would have in a perfectly balanced cluster.
        var fairShare = 0

        package init(
            store: StoreID, zone: String, mayKeepReplicas: Bool, canReceiveReplicas: Bool,
            isUp: Bool
        ) {
            self.store = store
            self.zone = zone
            self.mayKeepReplicas = mayKeepReplicas
            self.canReceiveReplicas = canReceiveReplicas
            self.isUp = isUp
        }

        /// How far the node's load exceeds its fair share; negative if the node has less than its
        /// share.
        var loadAboveFairShare: Int { replicas * Placement.loadOfOneReplica - fairShare }

        /// Whether automation may now give the node a replica of this size.
        package func canAcceptReplica(bytes: UInt64) -> Bool {
            canReceiveReplicas && trust.allowsNewMove && hasDiskSpace(for: bytes)
        }

        /// Whether the node's disk would stay below its usage limit with another replica of this
        /// size.
        func hasDiskSpace(for bytes: UInt64) -> Bool {
            disk.map { $0.bytesAvailable > bytes } ?? true
        }

        mutating func countIncomingReplica(bytes: UInt64) {
            incomingReplicas += 1
            if let arriving = disk?.incomingBytes {
                disk?.incomingBytes = arriving.saturating(plus: bytes)
            }
            if trust == .readyForProbation { trust = .onProbation }
        }

        mutating func countOutgoingReplica(bytes: UInt64) {
            if let outgoingBytes = disk?.outgoingBytes {
                disk?.outgoingBytes = outgoingBytes.saturating(plus: bytes)
            }
        }
    }

    /// Rule 8.8: a node's disk space, adjusted for the moves in progress.
    package struct Disk: Hashable, Sendable {
        package let space: DiskSpace
        private let usedBytesMax: UInt64
        private let nearlyFullThreshold: UInt64
        /// The total size of the replicas that are being moved to this disk. Bytes that have
        /// already arrived are also in `space`, so the estimate errs on the safe side.
        var incomingBytes: UInt64 = 0
        /// The total size of the replicas that are being moved off this disk.
        var outgoingBytes: UInt64 = 0

        package init(_ space: DiskSpace, _ policy: Policy) {
            self.space = space
            usedBytesMax = space.bytes(percent: policy.diskUseMax)
            nearlyFullThreshold = space.bytes(percent: policy.diskUseRelieved)
        }

        /// How many more bytes the disk can take before it reaches its usage limit.
        package var bytesAvailable: UInt64 {
            usedBytesMax.saturating(minus: space.used.saturating(plus: incomingBytes))
        }

        /// Whether the disk will still be too full after the running moves off it have finished.
        package var isNearlyFull: Bool {
            space.used.saturating(minus: outgoingBytes) > nearlyFullThreshold
        }
    }
}

extension Placement.Host {
    /// Whether this member may stay: the node may keep replicas, and still has the member's disk.
    func keepsReplica(_ member: Member) -> Bool { mayKeepReplicas && member.isOn(store) }

    /// Whether the node is up, and still has the member's disk.
    func canVote(as member: Member) -> Bool { isUp && member.isOn(store) }
}
