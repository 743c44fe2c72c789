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
        /// The most that the fair share could be, if the size of the node's disk is unknown.
        var fairShareMax = 0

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

        /// The part of `loadAboveFairShare` that the node can give up, however large its disk is.
        var loadToGiveUp: Int { replicas * Placement.loadOfOneReplica - fairShareMax }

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
}

extension Placement.Host {
    /// Whether this member may stay: the node may keep replicas, and still has the member's disk.
    func keepsReplica(_ member: Member) -> Bool { mayKeepReplicas && member.isOn(store) }

    /// Whether the node is up, and still has the member's disk.
    func canVote(as member: Member) -> Bool { isUp && member.isOn(store) }
}
