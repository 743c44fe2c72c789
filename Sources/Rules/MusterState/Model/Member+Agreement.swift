package import MusterModel

extension Member {
    /// Whether the member has that store, or may have it: some views do not name the store.
    package func isOn(_ store: StoreID) -> Bool { self.store == nil || self.store == store }

    /// Whether two views may describe the same member. A view without a store agrees with one that
    /// names it.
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
    /// The same with its store, if it is the observer and the view does not name one.
    package func named(by observer: NodeIdentity) -> Member {
        store == nil && node == observer.node
            ? Member(node: node, store: observer.store, role: role) : self
    }

    /// Whether both may have the same data. A member that was renamed keeps its store.
    fileprivate func isSameDisk(as other: Member) -> Bool {
        guard let store, let otherStore = other.store else { return node == other.node }
        return store == otherStore
    }
}

extension GroupState.Configuration {
    /// Whether a list of members lacks a majority of these voters. No single change does that, and
    /// these voters could go on by themselves.
    package func hasMajorityMissing(from others: some Collection<Member>) -> Bool {
        var (voters, missing) = (0, 0)
        for member in members where member.role == .voter {
            voters += 1
            if !others.contains(where: member.isSameDisk) { missing += 1 }
        }
        return missing >= Proof.quorum(of: voters) && version != .unseen
            && others.contains { $0.role == .voter }
    }

    /// Whether one of these members votes in another list, so that it may have passed its log on.
    func hasVoter(among others: some Collection<Member>) -> Bool {
        others.contains { $0.role == .voter && members.contains(where: $0.isSameDisk) }
    }
}
