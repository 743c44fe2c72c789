internal import MusterCommandLine
internal import MusterFindings
internal import MusterJournal
internal import MusterModel
internal import MusterReading
internal import MusterViews

/// Something that is wrong with a cluster, as `muster status` shows it.
public struct Finding: Hashable, Sendable, CustomStringConvertible {
    /// Its kind, for programs. `muster help CODE` explains it.
    public let code: String
    /// How serious it is.
    public let severity: Severity
    /// The nodes on which the cause lies.
    public let nodes: [String]
    /// What is the matter, for people.
    public let cause: String
    /// What a person can do, the best first.
    public let actions: [String]

    /// How serious a finding is.
    public enum Severity: String, CaseIterable, Hashable, Sendable {
        /// Clients cannot write.
        case outage
        case problem
        /// Nothing has to be done.
        case notice
    }

    /// The cause and the actions on one line.
    public var description: String { ([cause] + actions).joined(separator: "; ") }

    fileprivate init(_ view: FindingView) {
        code = view.cause.code.rawValue
        severity =
            switch view.severity {
            case .outage: .outage
            case .problem: .problem
            case .notice: .notice
            }
        nodes = view.nodes.map(\.text)
        cause = view.headline
        actions = view.instructions
    }
}

extension Cluster {
    /// What is wrong with this cluster, the worst first. Problems of the log and its managers are not included.
    ///
    /// ```swift
    /// for finding in try await orders.findings() where finding.severity != .notice {
    ///     print(finding)
    /// }
    /// ```
    public func findings() async throws -> [Finding] {
        try await ClientError.translating {
            let query = try await ClientRequester(cluster: self).query()
            guard let state = query.decided(id) else { return [] }
            let problems = try await ClusterProblems(
                of: state, query.evidence(of: state), now: query.now, isAlone: false, log)
            return problems.findings.map(Finding.init)
        }
    }
}
