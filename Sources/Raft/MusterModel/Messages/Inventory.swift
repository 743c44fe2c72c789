/// What a node's disk is to its engine, apart from the groups that Muster changes.
package struct Inventory: Hashable, Sendable {
    /// The engine's ids of the node's members (rule 1.12). An agent states that of its own disk. The
    /// cluster also keeps those of earlier disks, while they are members.
    package var ids: [MemberID] = []
    package var protected: [ProtectedGroups] = []
    /// Whether the agent has listed the copies that a removal of this disk would lose, even if there are none.
    /// An agent never sets it if its engine has no such copies.
    package var isListed = false

    package init() {}

    /// The engine's id of a member.
    package struct MemberID: Hashable, Sendable {
        package var id: String
        package var store: StoreID

        package init(_ id: String, store: StoreID) {
            self.id = id
            self.store = store
        }
    }
}

/// Groups that the engine places itself, and that have their copies on the same nodes (rule 4.10).
package struct ProtectedGroups: Hashable, Sendable {
    /// The first of their names.
    package var names: [String]
    package var count: UInt32 = 1
    /// The nodes whose copies are up to date, in order.
    package var copies: [NodeID]
    /// The nodes whose copies are not, in order.
    package var behind: [NodeID]
    /// How many copies must work.
    package var needed: UInt32
    /// Whether a node still serves its copies after its removal, so that only a hold can harm them.
    package var outlivesRemoval = false
    /// What the engine calls such a group, in the singular, such as `stream`; may be empty.
    package var kind = ""
    /// Where the copies are kept; nil if the engine does not say.
    package var storage: Storage?
    /// Whether the engine itself needs the group, as it needs the one with its metadata.
    package var belongsToEngine = false
    /// How many copies the engine's settings ask for; nil if the engine does not say.
    package var wanted: UInt32?
    /// Whether each of `copies` has reached a position that the group had. Otherwise a copy may count
    /// only because nothing speaks against it.
    package var isProved = false

    /// Where a server keeps its copy.
    package enum Storage: String, CaseIterable, Hashable, Sendable {
        /// The copy is there again after a restart.
        case disk
        case memory
    }

    /// - Parameter needed: nil: a majority.
    package init(_ name: String, copies: [NodeID], behind: [NodeID] = [], needed: UInt32? = nil) {
        names = [name.cut(toBytes: 100)]
        self.copies = copies.sorted()
        self.behind = behind.sorted()
        self.needed = needed ?? UInt32(clamping: Proof.quorum(of: copies.count + behind.count))
    }

    /// Whether the node has a copy.
    package func isOn(_ node: NodeID) -> Bool { copies.contains(node) || behind.contains(node) }

    /// Whether fewer copies work than the engine's settings ask for.
    package var lacksCopies: Bool { wanted.map { copies.count < $0 } ?? false }

    /// Whether the engine has assigned fewer copies than its settings ask for.
    package var hasUnplacedCopies: Bool { copies.count + behind.count < wanted ?? 0 }

    /// A group with a single copy needs no proof, because that copy cannot lag behind another.
    package var lacksProof: Bool { !isProved && copies.count + behind.count > 1 }

    /// Whether the groups work without one of their nodes when all others are well.
    package var canSpareMember: Bool { copies.count + behind.count > needed }

    /// Whether the engine's own group goes on without a majority, so that each side of a partition can
    /// have a different copy of it.
    package var canDiverge: Bool {
        belongsToEngine && Int(needed) * 2 <= copies.count + behind.count
    }

    /// What the groups suffer if they have too few working copies without the node.
    ///
    /// - Parameter isRestart: whether the node returns with its disk.
    package func harm(without node: NodeID, isRestart: Bool) -> Harm {
        let effect: Harm.Effect
        if canSpareMember {
            // A copy that is behind now may have caught up by the time of a restart.
            effect = isRestart || copies.contains(node) ? .majority : .shortage
        } else {
            let keepsData = storage == .disk || storage == .memory && copies.contains { $0 != node }
            effect = isRestart && keepsData ? .pause : .loss
        }
        return harm(effect)
    }

    /// That effect on these groups.
    package func harm(_ effect: Harm.Effect) -> Harm {
        var harm = Harm(effect, kind: kind, names: names)
        harm.count = max(count, harm.count)
        return harm
    }
}

extension [ProtectedGroups] {
    /// The first names, and how many others there are. Several nodes may report a group.
    package var named: String {
        var seen = SortedMap<String, UInt32>()
        for each in self {
            for name in each.names where seen[name] == nil { seen[name] = 0 }
            guard let first = each.names.first else { continue }
            seen[first] = each.count - Swift.min(each.count, UInt32(clamping: each.names.count))
        }
        let shown = seen.keys.prefix(10)
        let others = seen.values.reduce(seen.count - shown.count) { $0 + Int($1) }
        return shown.joined(separator: ", ") + (others > 0 ? " and \(others) more" : "")
    }
}
