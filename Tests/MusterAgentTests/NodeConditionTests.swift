import Foundation
import MusterAgent
import MusterEtcd
import MusterModel
import MusterTesting
import MusterTools
import Testing

/// What an agent finds out about its machine and its server: certificates, space, the speed of the
/// disk, and servers that do not answer.
struct NodeConditionTests {
    private func certificate(days: Int, in files: TemporaryFolder) throws -> String {
        let path = files.file("certificate-\(days).pem")
        try Tool.run([
            "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
            "-nodes", "-subj", "/CN=test", "-days", "\(days)", "-keyout", path, "-out",
            path + ".crt",
        ])
        let text = try String(contentsOfFile: path + ".crt", encoding: .utf8)
        try (try String(contentsOfFile: path, encoding: .utf8) + text)
            .write(toFile: path, atomically: true, encoding: .utf8)
        return path
    }

    @Test func `the remaining days of a certificate are known`() async throws {
        try await TemporaryFolder.with { files in
            let path = try certificate(days: 40, in: files)
            let text = try Array(Data(contentsOf: URL(filePath: path)))
            #expect([39, 40].contains(CertificateEnd.daysLeft(pem: text)))
            #expect(CertificateEnd.daysLeft(pem: Array("no certificate".utf8)) == nil)
            #expect(CertificateEnd.daysLeft(pem: []) == nil)
        }
    }

    @Test func `a certificate that expires soon is reported`() async throws {
        try await TemporaryFolder.with { files in
            let path = try certificate(days: 5, in: files)
            let folder = try NodeFolder(
                files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
            try FileManager.default.createDirectory(
                atPath: files.file("n1/etcd"), withIntermediateDirectories: true)
            var options = EtcdOptions.patient(
                endpoint: ClosedPort.urls[0], peer: ClosedPort.urls[2])
            options.security = try TLSFiles(authority: nil, certificate: path, key: nil)
            let seen = try await EtcdExecutor(options: options, folder: folder, hooks: nil)
                .observe()
            #expect(seen.problems.present.map(\.code) == [.serverDown, .certificateExpiring])
        }
    }

    @Test func `little space is a problem only if it is little in both respects`() {
        let gigabyte: UInt64 = 1 << 30
        func code(_ free: UInt64, of total: UInt64) -> NodeProblem.Code? {
            DiskSpace(free: free, total: total).problem(in: "/data")?.code
        }
        #expect(code(gigabyte / 10, of: 20 * gigabyte) == .diskFull)
        #expect(code(0, of: gigabyte) == .diskFull)
        #expect(code(gigabyte / 10, of: gigabyte) == nil)
        #expect(code(2 * gigabyte, of: 1000 * gigabyte) == nil)
        #expect(DiskSpace(of: "/") != nil && DiskSpace(of: "/does/not/exist") == nil)
    }

    @Test func `the speed of the disk comes from what was written since the last look`() throws {
        func speed(_ count: Int, _ sum: Double) throws -> EtcdDiskSpeed {
            let name = "etcd_disk_wal_fsync_duration_seconds"
            return try #require(
                EtcdDiskSpeed(
                    metrics:
                        "\(name)_bucket{le=\"0.1\"} 3\n\(name)_sum \(sum)\n\(name)_count \(count)"
                ))
        }
        let first = try speed(1000, 1)
        #expect(try speed(1010, 3).milliseconds(since: first) == 200)
        #expect(try speed(1001, 3).milliseconds(since: first) == nil)
        // The server was restarted.
        #expect(try speed(10, 0.1).milliseconds(since: first) == nil)
        #expect(EtcdDiskSpeed(metrics: "go_goroutines 7") == nil)
    }

    @Test func `a server that accepts connections and never answers does not hide its node`()
        async throws
    {
        try await TemporaryFolder.with { files in
            try await FakeEtcd.with(bytes: { _ in nil }) { etcd in
                let folder = try NodeFolder(
                    files.file("n1"), cluster: AgentWorld.cluster, node: AgentWorld.node)
                var options = EtcdOptions.patient(endpoint: etcd.url, peer: ClosedPort.urls[2])
                options.limit = .milliseconds(200)
                let executor = EtcdExecutor(options: options, folder: folder, hooks: nil)
                // Nothing is known of a server that this node has never seen.
                await #expect(throws: ExecutorProblem.self) { try await executor.observe() }
                try folder.bind(member: "9", engine: "7")
                let seen = try await executor.observe()
                #expect(!seen.blank && seen.engine?.cluster == "7")
                #expect(seen.list.count == 1 && seen.groups.map(\.state) == [.candidate])
                #expect(seen.problems.map(\.code) == [.serverSilent])
            }
        }
    }
}
