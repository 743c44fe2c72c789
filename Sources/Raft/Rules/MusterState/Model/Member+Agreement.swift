package import MusterModel

extension Member {
    /// Whether the member uses this disk. Also true if the engine does not report the member's
    /// disk.
    package func isOn(_ store: StoreID) -> Bool { self.store == nil || self.store == store }

    /// Whether both values may describe the same member in the same role. An unknown disk matches
    /// any disk.
    func agrees(with other: Member) -> Bool {
        node == other.node && role == other.role && (other.store.map(isOn) ?? true)
    }
}

extension GroupState.Configuration {
    /// Whether a list of members, in node order, may describe this configuration.
    package func agrees(with other: [Member]) -> Bool {
        members.count == other.count && zip(members, other).allSatisfy { $0.agrees(with: $1) }
    }
}

extension Member {
    /// This member with the disk of `observer` filled in, if the member is that observer and its
    /// disk is unknown.
    package func withDiskFilledIn(from observer: NodeIdentity) -> Member {
        store == nil && node == observer.node
            ? Member(node: node, store: observer.store, role: role) : self
    }

    /// Whether both members use the same disk, even under different names. If a disk is unknown,
    /// the names are compared.
    fileprivate func isSameDisk(as other: Member) -> Bool {
        guard let store, let otherStore = other.store else { return node == other.node }
        return store == otherStore
    }
}

extension GroupState.Configuration {
    /// Whether a majority of this configuration's voters is absent from `others`. That suggests a
    /// split group: one membership change cannot remove so many voters, and they could form a
    /// quorum of their own.
    package func isMajorityAbsent(from others: some Collection<Member>) -> Bool {
        var (voters, missing) = (0, 0)
        for member in members where member.role == .voter {
            voters += 1
            if !others.contains(where: member.isSameDisk) { missing += 1 }
        }
        return missing >= Proof.quorum(of: voters) && version != .notYetReported
            && others.contains { $0.role == .voter }
    }

    /// Whether any member of this configuration is a voter in `others`. Through such a member,
    /// `others` may have inherited the log of this configuration.
    func hasAnyMemberAmongVoters(in others: some Collection<Member>) -> Bool {
        others.contains { $0.role == .voter && members.contains(where: $0.isSameDisk) }
    }
}
