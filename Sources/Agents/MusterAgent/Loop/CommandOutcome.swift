package import MusterModel

/// The result of a command, as reported by its executor.
package enum CommandOutcome: Hashable, Sendable {
    /// It succeeded, or nothing had to be changed. For a copy: the last entry of the copied data.
    case succeeded(detail: String, index: LogIndex? = nil)
    /// It failed without an effect.
    case failed(CommandFailure, detail: String)
    /// Nobody knows whether it had an effect.
    case unknown(detail: String)

    /// A failure without an effect.
    package static func failed(
        _ code: CommandFailure.Code, retryable: Bool = true, hint: NodeID? = nil, _ detail: String
    ) -> CommandOutcome {
        .failed(CommandFailure(code: code, retryable: retryable, leaderHint: hint), detail: detail)
    }

    /// The failure of a command that the engine's own check forbids; nil if it does not.
    package static func veto(by check: EngineCheck, of command: Command) -> CommandOutcome? {
        guard let reason = check.veto(accepting: command.risks) else { return nil }
        var failure = CommandFailure(code: .preconditionFailed, retryable: true, leaderHint: nil)
        failure.harms = check.harms
        return .failed(failure, detail: "the engine's own check refuses: \(reason)")
    }

    /// The agent's description of the result.
    package var detail: String {
        switch self {
        case .succeeded(let detail, _), .failed(_, let detail), .unknown(let detail): detail
        }
    }

    /// The message that reports the result.
    package func fact(_ report: CommandReport) -> Fact {
        switch self {
        case .succeeded: .commandSucceeded(report)
        case .failed(let failure, _): .commandFailed(report, failure)
        case .unknown: .commandOutcomeUnknown(report)
        }
    }
}

/// The result of observing the agent's node.
package struct NodeObservation: Hashable, Sendable {
    /// Whether the data directory contains no data of any group.
    package var blank: Bool
    /// The engine cluster of the data; nil if there is no data or the engine has no cluster id.
    package var engine: EngineIdentity?
    /// The complete list of the node's groups, sorted.
    package var list: [NodeGroup]
    /// The reports of the node's servers about their groups, sorted.
    package var groups: [GroupReport]
    /// The engine's name for this member; nil if there is none.
    package var member: String?
    /// The id under which views list this member; nil if they use its name, or if it is not known now.
    package var id: String?
    /// The groups that the engine places itself, one by one; nil if they are not known now.
    package var protected: [ProtectedGroups]?
    /// Differs after each start of the node's server; nil if it is not known now.
    package var serverStart: UInt64?
    /// What is wrong with the node now.
    package var problems: [NodeProblem]
    /// The space of the node's disk; nil if placement should not rely on it.
    package var space: DiskSpace?
    /// The sizes of its replicas, as far as they are known, sorted.
    package var sizes: [ReplicaSize] = []
    /// The snapshots that its servers receive from their leaders.
    package var copies: [CopyProgress] = []
    /// Groups that the node is a member of in the cluster's state, and that do not exist any more.
    package var deleted: [GroupID] = []
    /// What only the agent's own log should say.
    package var remarks: [String] = []
    /// Whether `blank` is about the files on the disk. If they disappear, the disk was emptied or
    /// replaced while the agent ran.
    package var isOfDisk = false
    /// Whether the disk has no data, although its identity says that it had some.
    package var hasLostData = false
    /// Whether the servers contain data of another cluster than the node's store is bound to. They
    /// are not changed until Muster's cluster accepts the node with this data.
    package var isForeign = false
    /// The store that was observed; nil if it is the present one in any case.
    package var store: StoreID?

    package init(
        blank: Bool, engine: EngineIdentity? = nil, list: [NodeGroup] = [],
        groups: [GroupReport] = [], member: String? = nil, problems: [NodeProblem] = []
    ) {
        self.blank = blank
        self.engine = engine
        self.list = list
        self.groups = groups
        self.member = member
        self.problems = problems
    }
}
