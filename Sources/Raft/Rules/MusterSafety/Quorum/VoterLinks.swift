internal import MusterModel
internal import MusterVerdicts

/// Rule 4.14: can the voters that remain elect a leader among themselves?
///
/// A leader's view shows only the links between the leader and its followers. Followers do not talk
/// to each other, so a broken link between two of them does no harm until the next election. Each
/// agent therefore reports the members that its server cannot reach. A link counts as broken if one
/// of its ends says so.
///
/// ```
///        n1 (leader)
///       /  \
///     n2 ─╳─ n3
/// ```
///
/// Here all three voters are healthy, and n2 or n3 may stop. n1 may not: neither n2 nor n3 would get
/// a second vote.
struct VoterLinks: RuleComponent {
    private let group: ObservedGroup

    init(_ group: ObservedGroup) { self.group = group }

    var situation: Situation { group.situation }

    /// The refusal if broken links keep each healthy voter other than `node` from getting `needed`
    /// votes, including its own.
    func refusalIfNoLeaderCanBeElected(without node: NodeID, needed: Int) -> Refusal? {
        let remaining = group.healthyVoters.filter { $0 != node }
        let broken = remaining.flatMap { voter in
            unreachedMembers(of: voter).filter { $0 != voter && remaining.contains($0) }
                .map { (from: voter, to: $0) }
        }
        guard let example = broken.first else { return nil }
        func votes(for candidate: NodeID) -> Int {
            remaining.count { voter in
                !broken.contains { $0 == (candidate, voter) || $0 == (voter, candidate) }
            }
        }
        if remaining.contains(where: { votes(for: $0) >= needed }) { return nil }
        return .votersApart(in: group.id, node, example.from, example.to)
    }

    private func unreachedMembers(of voter: NodeID) -> [NodeID] {
        nodes.look(voter) { $0.problems.flatMap(\.unreached) } ?? []
    }
}
