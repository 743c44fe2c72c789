internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire

/// Connects the agent's loop with a service that has no Raft groups.
struct ServiceExecutor: Executor {
    let service: any ClusterService
    let own: OwnRecord
    let marker: CopyMarker

    var isOnlyWitnessOfData: Bool { true }

    func observe() async throws(ExecutorProblem) -> NodeObservation {
        try await ServiceCall.observation {
            let (state, hasData) = (try await marker.read(), try await service.hasData)
            if state == .empty && hasData { try await marker.write(.settled) }
            return NodeObservation(blank: state == .incomplete || state == .settled && !hasData)
        }
    }

    func carryOutHere(_ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void) async
        -> CommandOutcome
    {
        guard let source = CopySource(work, progress) else { return Self.unsupported }
        return await ServiceCall.outcome(within: nil) {
            guard try await own.record(since: work).isSynced != true else {
                throw CommandRefusal("the node has become a member with its present data")
            }
            try await marker.write(.incomplete)
            try await service.copy(from: source)
            try await marker.write(service.hasData ? .settled : .empty)
            return nil
        }
    }

    func prepare(_ work: Work) async -> Preparation { .over(Self.unsupported) }

    private static let unsupported = CommandOutcome.failed(
        .unsupported, retryable: false, "the service is no RaftStore")
}

extension CopySource {
    /// Nil if the command is no copy.
    init?(_ work: Work, _ progress: @escaping @Sendable (CopyProgress) -> Void) {
        guard case .syncGroup(let source, _) = work.command.action, let group = work.command.group
        else { return nil }
        self.init(
            node: source.text, address: work.members[source] ?? work.command.address,
            group: group.text
        ) {
            progress(CopyProgress(group: group, bytes: $0, bytesTotal: $1))
        }
    }
}
