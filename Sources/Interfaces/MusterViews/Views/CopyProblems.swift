internal import MusterModel

/// What `muster status` says about the copies of the protected groups that hold the data of users.
struct CopyProblems {
    private let state: ClusterState
    /// The groups as the nodes that are up report them.
    private let reported: [ProtectedGroups]

    init(_ state: ClusterState) {
        self.state = state
        reported = state.nodes.values
            .filter { $0.liveness == .up && state.tombstones[$0.identity.store] == nil }
            .flatMap { $0.inventory?.protected ?? [] }.filter { !$0.belongsToEngine }
    }

    var all: [Problem] {
        let lacking = reported.filter(\.lacksCopies)
        let unplaced = lacking.filter { $0.copies.count + $0.behind.count < $0.wanted ?? 0 }
        let stopped = reported.filter { $0.copies.count < $0.needed }
        let behind = lacking.filter { !$0.behind.isEmpty && $0.copies.count >= $0.needed }
        // A single copy is the group's data by definition.
        let unproved = reported.filter { !$0.isProved && $0.copies.count + $0.behind.count > 1 }
        return [
            problem(unplaced, isChanging ? .notice : .trouble) {
                "the engine has not placed all wanted copies of \(subject($0)) (\(counts($0))); add a "
                    + "server on which the engine may place them, or lower the wanted number"
            },
            problem(stopped, .notice) {
                "too few copies of these protected groups keep up: \($0.named)"
            },
            problem(behind, .notice) {
                "not all copies of \(subject($0)) are up to date (\(counts($0)))"
            },
            problem(unproved, .notice) {
                "the copies of \(subject($0)) have a weaker proof: they count unless the agent or its "
                    + "hooks report a lag; upgrade these, or let `observe` print \"proved\":true"
            },
        ].compactMap(\.self)
    }

    /// Whether a node is coming or going, so that the engine may be about to place copies.
    private var isChanging: Bool { state.changes.values.contains { !$0.isStalled } }

    private func problem(
        _ groups: [ProtectedGroups], _ weight: Problem.Weight,
        _ sentence: ([ProtectedGroups]) -> String
    ) -> Problem? {
        groups.isEmpty
            ? nil
            : Problem(cluster: state.id, sentence: sentence(groups), weight: weight, isLoss: false)
    }

    private func subject(_ groups: [ProtectedGroups]) -> String {
        groups.map { $0.harm(.shortage) }.subject
    }

    /// The numbers of the group with the fewest working copies.
    private func counts(_ groups: [ProtectedGroups]) -> String {
        let weakest = groups.min { $0.copies.count < $1.copies.count }
        return "\(weakest?.copies.count ?? 0) of \(weakest?.wanted ?? 0) copies work"
    }
}
