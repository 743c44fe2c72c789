import MusterFleet
import MusterModel
import MusterState
import MusterVerdicts

/// The story of an engine with one Raft group.
protocol OneGroupStory: DemoStory {
    /// The name of the Raft group in Muster.
    static var group: GroupID { get }
}

extension OneGroupStory {
    var voters: [NodeID] { state?.groups[Self.group]?.voters ?? [] }

    func leader() throws -> NodeID {
        guard let leader = state?.groups[Self.group]?.leader else {
            throw StoryFailure("nobody leads")
        }
        return leader
    }

    func followers() throws -> [NodeID] {
        let leader = try leader()
        return voters.filter { $0 != leader }
    }

    func untilItVotes(_ node: NodeID) async throws {
        try await wait("\(node) votes") { state in
            state.groups[Self.group]?.voters.contains(node) == true && state.changes[node] == nil
        }
    }

    /// Waits until the node votes with the disk that it has now, and not with the old one.
    func untilItVotes(_ node: NodeID, after old: StoreID?) async throws {
        try await wait("\(node) votes on its new disk") { state in
            guard let store = state.nodes[node]?.identity.store, store != old else { return false }
            let seat = state.groups[Self.group]?.member(node)
            return seat?.role == .voter && seat?.store == store && state.changes[node] == nil
        }
    }

    func settle() async throws {
        try await wait("every voter is up and nothing is under way") { state in
            guard let group = state.groups[Self.group], let leader = group.leader else {
                return false
            }
            return state.changes.isEmpty && state.freeze == nil && group.voters.contains(leader)
                && group.voters.allSatisfy {
                    state.nodes[$0]?.liveness == .up && state.nodes[$0]?.removal == nil
                }
        }
    }
}
