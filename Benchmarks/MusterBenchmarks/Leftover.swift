internal import MusterJournal
internal import MusterModel
internal import MusterState

/// Things that a log has once had, apart from nodes.
enum Leftover: String, CaseIterable {
    case groups = "deleted groups"
    case requests = "answered requests"
    case clusters = "forgotten clusters"

    private static let fleet = SampleFleet(0, nodeCount: 3, groupCount: 3)
    /// The seconds after which a silent node is down, and the manager has written its snapshots.
    private static let calm = 60

    /// A log with one lasting cluster, in which so many of these things have come and gone, one a second.
    func stage(_ count: Int, at path: String) async throws -> StagedLog {
        let staged = try await StagedLog(path: path, age: count + 3 * Self.calm)
        try staged.found(Self.fleet)
        try staged.pass(seconds: Self.calm)
        let before = staged.state.head.sequence.value
        for second in 0..<count + Self.calm {
            if second < count { try begin(second, in: staged) }
            if second >= Self.calm { try end(second - Self.calm, in: staged) }
            try staged.pass(seconds: 1)
        }
        let decisions = staged.states.reduce(0) { $0 + $1.head.sequence.value } - before
        guard decisions >= count, staged.states.count(where: \.isKept) == 1,
            staged.state.groups.count == 3
        else { throw BenchmarkFailure("the \(rawValue) have not come and gone") }
        try await staged.reachPresent()
        return staged
    }

    private func begin(_ number: Int, in staged: StagedLog) throws {
        switch self {
        case .groups:
            let group = GroupID(unchecked: "queue-\(number)")
            try staged.publish(Self.fleet.created(group))
            guard staged.state.groups[group] != nil else {
                throw BenchmarkFailure("the group \(group) is not recorded")
            }
            try staged.publish([Self.fleet.deleted(group)])
        case .requests:
            let action: Request.Action =
                number.isMultiple(of: 2) ? .pause(lasting: .seconds(60)) : .resume
            try staged.publish([Self.fleet.requested(action, id: "request-\(number)")])
        case .clusters: try staged.publish(Self.shortLived(number).announced)
        }
    }

    /// A cluster can be forgotten only when its nodes are down.
    private func end(_ number: Int, in staged: StagedLog) throws {
        guard self == .clusters else { return }
        try staged.publish([Self.shortLived(number).requested(.forget(node: nil), id: "forget")])
    }

    private static func shortLived(_ number: Int) -> SampleFleet {
        SampleFleet(number + 1, nodeCount: 1, groupCount: 0)
    }
}
