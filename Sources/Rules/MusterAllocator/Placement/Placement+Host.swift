package import MusterModel
package import MusterState

extension Placement {
    /// What placement has to know about a node.
    package struct Host: Hashable, Sendable {
        /// Its present disk.
        package var store: StoreID
        /// Nodes without a zone share the empty one.
        package var zone: String
        /// Whether it keeps the replicas that it has.
        package var keeps: Bool
        /// Whether it can get more replicas now.
        package var takes: Bool
        /// Whether the node can still vote: it is not down, its name is not used twice, and its disk has lost no
        /// entries.
        package var isUp: Bool
        /// Whether its replicas are given up even if no other node can take them.
        var isGivenUp = false
        /// Whether its learners are wanted as they are, because the node should not vote.
        var keepsLearners = false
        /// How many groups want a replica on it.
        package var replicas = 0
        /// How many groups it leads.
        package var leads = 0
        /// How many replicas are on their way to it.
        package var coming = 0
        /// How far placement trusts the node with a new replica.
        package var trust = Trust.full
        /// How far placement trusts the node with a leadership.
        package var trustToLead = Trust.full
        /// Nil if its agent does not report the space.
        package var disk: Disk?
        /// The load that it would have in an even cluster.
        var share = 0

        package init(store: StoreID, zone: String, keeps: Bool, takes: Bool, isUp: Bool) {
            self.store = store
            self.zone = zone
            self.keeps = keeps
            self.takes = takes
            self.isUp = isUp
        }

        /// How much more than its share it has.
        var excess: Int { replicas * Placement.loadOfOneReplica - share }

        /// Whether automation may give it a replica of that size now.
        package func accepts(bytes: UInt64) -> Bool {
            takes && trust.allowsAttempt && hasRoom(for: bytes)
        }

        /// Whether a replica of that size leaves its disk below the limit.
        func hasRoom(for bytes: UInt64) -> Bool { disk.map { $0.room > bytes } ?? true }

        mutating func countIncomingReplica(bytes: UInt64) {
            coming += 1
            if let arriving = disk?.coming { disk?.coming = arriving.saturating(plus: bytes) }
            if trust == .trial { trust = .onTrial }
        }

        mutating func countOutgoing(bytes: UInt64) {
            if let outgoingBytes = disk?.outgoingBytes {
                disk?.outgoingBytes = outgoingBytes.saturating(plus: bytes)
            }
        }
    }

    /// Rule 8.8: the space of a node, with the moves in progress.
    package struct Disk: Hashable, Sendable {
        package let space: DiskSpace
        private let limit: UInt64
        private let relieved: UInt64
        /// The bytes that moves are bringing. The part that has arrived is also in the reported space, so it counts
        /// twice.
        var coming: UInt64 = 0
        /// The bytes that moves are taking away. `isNearlyFull` subtracts them, and `room` does not.
        var outgoingBytes: UInt64 = 0

        package init(_ space: DiskSpace, _ policy: Policy) {
            self.space = space
            limit = space.bytes(percent: policy.diskUseMax)
            relieved = space.bytes(percent: policy.diskUseRelieved)
        }

        /// How many more bytes it may get.
        package var room: UInt64 { limit.saturating(minus: space.used.saturating(plus: coming)) }

        /// Whether more replicas have to leave it.
        package var isNearlyFull: Bool { space.used.saturating(minus: outgoingBytes) > relieved }
    }
}

extension Placement.Host {
    /// Whether it keeps this replica, for which it also needs the member's disk.
    func keepsReplica(_ member: Member) -> Bool { keeps && member.isOn(store) }

    /// Whether it is up, with the member's disk.
    func votes(as member: Member) -> Bool { isUp && member.isOn(store) }
}
