import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterRuntime
import MusterTesting
import MusterWire
import Testing

/// Events become commands through librdkafka, on a machine without Kafka.
@Suite(.timeLimit(.minutes(30))) struct MainJobTests {
    private let cluster = ClusterID(unchecked: "orders")

    @Test func `a manager turns lifecycle events into commands on the mock brokers`() async throws {
        try await Backend.mock.withLog(partitions: 1) { brokers in
            let log = AdministeredMock(await brokers.handle)
            let manager = Manager(
                log: AdministeredMock(try await brokers.open()), options: ManagerOptions(),
                logger: Logger(level: .error))
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await manager.run() }
                defer { group.cancelAll() }

                var request = Request.ofOperator("first", .configure(.choosingMemberList))
                request.validFor = .seconds(3600)
                try await publish(.request(request), to: log)
                try await eventually("the policy is decided") {
                    try await log.range(of: TopicPartition(.journal, 0)).upperBound.value > 1
                }
                for (kind, node) in [
                    (LifecycleEvent.Kind.nodeUp, "n1"), (.nodeUp, "n2"), (.synced, "n2"),
                    (.nodeLeaving, "n1"),
                ] {
                    try await publish(
                        .fact(.lifecycle(LifecycleEvent(kind, of: NodeID(unchecked: node)))),
                        to: log)
                }
                try await eventually("four commands are published") {
                    try await commands(in: log).count >= 4
                }
                #expect(
                    try await commands(in: log) == [
                        "addMember n1", "syncGroup n2", "addMember n2", "removeMember n1",
                    ])
            }
        }
    }

    private func publish(_ content: InputMessage.Content, to log: any EventLog) async throws {
        _ = try await log.append(
            NewRecord(
                InputMessage(cluster, content).outgoing(EventOrigin(id: "1", source: "/test")), 0))
    }

    private func commands(in log: any EventLog) async throws -> [String] {
        var found: [String] = []
        try await log.read(TopicPartition(.commands, 0)) { record in
            let command = try CommandRecord(
                headers: record.headers, value: record.value, reader: CloudEventReader()
            ).command
            found.append("\(command.action.name) \(command.node)")
        }
        return found
    }

    /// Answers what the mock brokers cannot: the settings of topics, and who owns a partition.
    private final class AdministeredMock: WrappedLog {
        let base: any EventLog

        init(_ base: any EventLog) { self.base = base }

        func describeTopics() -> [TopicSettings] { TopicSettings.standard(partitions: 1) }

        func assignments(group: String, member: String) -> AsyncStream<Set<Int32>> {
            AsyncStream { $0.yield([0]) }
        }
    }
}
