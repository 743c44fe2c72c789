package import MusterModel

/// The failure of a node's server, as its agent has last reported it. A silent agent cannot withdraw its report.
package struct ServerFailure: Sendable {
    /// How much of the server has failed.
    package enum Extent: Sendable {
        /// It serves no clients, but its members of groups go on voting.
        case service
        case someGroups
        case whole
    }

    /// Not empty.
    fileprivate let problems: [NodeProblem]

    package var extent: Extent {
        if problems.allSatisfy(\.keepsVoting) { return .service }
        return problems.contains { $0.group == nil && !$0.keepsVoting } ? .whole : .someGroups
    }

    /// Whether a server does not run.
    package var isStopped: Bool { problems.contains { $0.code == .serverDown } }

    /// Whether a server accepts connections and does not answer.
    package var hangs: Bool { problems.contains { $0.code == .serverSilent } }

    /// When the first of its problems began.
    package var since: Timestamp? { problems.present.compactMap(\.since).min() }

    /// Whether it concerns the server of this group.
    package func affects(_ group: GroupID) -> Bool {
        problems.contains { $0.group ?? group == group }
    }

    /// Whether these codes describe all of it.
    package func consists(of codes: [NodeProblem.Code]) -> Bool {
        problems.allSatisfy { codes.contains($0.code) }
    }
}

extension NodeState {
    /// Nil if the agent reports no failure. That is no evidence that the server works.
    package var serverFailure: ServerFailure? {
        if problems.isEmpty { return nil }
        let failures = problems.filter(\.code.meansServerFailure)
        return failures.isEmpty ? nil : ServerFailure(problems: failures)
    }

    /// Whether the agent reports that it cannot question its server.
    package var isServerUnobserved: Bool {
        problems.contains { $0.code == .unobserved || $0.code == .accessRefused }
    }
}
