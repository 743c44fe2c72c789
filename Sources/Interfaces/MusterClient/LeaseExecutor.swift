internal import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Connects a service with the agent that holds its lease. The service reports the state of its
/// groups, and carries out no commands.
final class LeaseExecutor: Executor {
    let mailbox = Mailbox<AgentInput>()
    private let seen: Mutex<NodeObservation>
    private let folder: NodeFolder

    /// Announces the node with its first report.
    init(_ first: NodeObservation, in folder: NodeFolder) async throws {
        var first = first
        do {
            if try await !BlockingThread.run(folder.holdsNoData) { first.blank = false }
        } catch {
            throw ClientError.folder("\(error)")
        }
        self.folder = folder
        seen = Mutex(first)
        mailbox.send(.observed(first))
    }

    func say(_ fact: Fact) { mailbox.send(.said(fact)) }

    func report(_ groups: [GroupReport]) throws(ClientError) {
        var observation = try NodeObservation(groups, Capabilities())
        // The lock keeps the reports in order.
        seen.withLock { seen in
            observation.blank = observation.blank && seen.blank
            seen = observation
            mailbox.send(.observed(observation))
        }
    }

    func observe() async throws(ExecutorProblem) -> NodeObservation {
        // The next observation tries again after an error.
        if !folder.mark.hasData, seen.withLock({ !$0.groups.isEmpty }) {
            try? await BlockingThread.run(noteData)
        }
        return seen.withLock { $0 }
    }

    /// With this note, a later lease on the emptied directory is a new disk.
    private func noteData() throws {
        let mark = folder.mark
        if try folder.holdsNoData() { return }
        var new = mark
        new.hasData = true
        try folder.correct(mark, to: new)
    }

    func carryOutHere(
        _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
    ) async -> CommandOutcome { Self.unsupported }

    func prepare(_ work: Work) async -> Preparation { .over(Self.unsupported) }

    private static let unsupported = CommandOutcome.failed(
        .unsupported, retryable: false,
        "the service holds its lease itself, and carries no commands out")

}

extension NodeObservation {
    /// The service is its own server, so that restarts with this process.
    private static let processStart = UInt64.random(in: 0..<1 << 48)

    init(_ groups: [GroupReport], _ capabilities: Capabilities) throws(ClientError) {
        var reports: [MusterModel.GroupReport] = []
        for group in groups { reports.append(try group.core()) }
        reports.sort { $0.group < $1.group }
        for (left, right) in zip(reports, reports.dropFirst()) where left.group == right.group {
            throw .invalid("the group \(left.group) is named twice")
        }
        self.init(
            blank: groups.isEmpty,
            list: reports.map {
                NodeGroup(group: $0.group, capabilities: capabilities, applied: $0.applied)
            }, groups: reports)
        serverStart = Self.processStart
    }
}
