import Foundation
import MusterAgent
import MusterKraft
import MusterModel
import MusterTesting
import Testing

/// Commands for a controller of Kafka that does not run.
@Suite(.timeLimit(.minutes(30)))
struct KraftCommandTests {
    private static func properties(_ directory: String) -> String {
        "node.id=3\ndirectory.id=\(directory)\nversion=1\ncluster.id=c1\n"
    }

    @Test func `a partition wants its assigned replicas, and those in sync are proved`() {
        let group = KafkaPartition(topic: "orders", index: 0, replicas: [1, 2, 4], inSync: [4, 1])
            .protected
        #expect(group.wanted == 3 && group.isProved)
        #expect(group.copies.map(\.text) == ["controller-1", "controller-4"])
    }

    @Test func `a disk can be cleared again after the first attempt has failed`() async throws {
        try await TemporaryFolder.with { files in
            try FileManager.default.createDirectory(
                atPath: files.file("data"), withIntermediateDirectories: true)
            try files.write(
                Self.properties("4pWtx8myRmyHflX8f4EAjQ").utf8, to: "data/meta.properties")
            try files.write("data".utf8, to: "data/log")
            try files.program("prepareNode", "exit 75")
            let first = try await prepare(files)
            guard case .failed(let failure, _) = first else {
                return #expect(Bool(false), "\(first)")
            }
            #expect(failure.retryable)
            let new = Self.properties("VjkpcODkTdyrKkEcFteF8g")
            try files.program(
                "prepareNode",
                """
                [ "$MUSTER_KAFKA_CLUSTER $MUSTER_KAFKA_ID" = "c1 3" ] || exit 78
                printf '\(new)' >"$MUSTER_DATA/meta.properties"
                """)
            let second = try await prepare(files)
            guard case .succeeded = second else { return #expect(Bool(false), "\(second)") }
        }
    }

    /// Each call is another start of the agent.
    private func prepare(_ files: TemporaryFolder) async throws -> CommandOutcome {
        let folder = try NodeFolder(
            files.file("data"), cluster: AgentWorld.cluster,
            node: NodeID(unchecked: "controller-3"), disk: KraftDisk.marks)
        // A thread that has just ended can keep the folder open for a moment.
        defer { folder.release() }
        let address = try #require(KafkaAddress("127.0.0.1:\(ClosedPort().number)"))
        let hooks = HookExecutor(folder: try HookFolder(files.path), data: folder.path)
        let identity = folder.mark.identity
        let command = Command(
            action: .prepareNode, group: nil, node: identity.node, store: identity.store,
            executor: identity, require: nil, notAfter: Timestamp(milliseconds: 1), attempt: 1)
        let id = CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7)
        return await KraftExecutor(
            options: KraftOptions(controller: address) { SortedMap() }, folder: folder, hooks: hooks
        ).carryOut(Work(cluster: AgentWorld.cluster, id: id, command: command, address: nil)) { _ in
        }
    }
}
