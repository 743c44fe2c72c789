import Foundation
import MusterAgent
import MusterEtcd
import MusterModel
import Testing

/// Which files leave a disk that is cleared.
@Suite(.timeLimit(.minutes(30)))
struct ClearingTests {
    /// A data directory of etcd's agent, with files that are not etcd's.
    private struct Disk {
        let files: TemporaryFolder
        let folder: NodeFolder

        static let neighbours = [
            "above", "data/snapshot.db", "data/dpkg/status", "data/backup/member/snap/db",
            "data/etcd/notes", "data/muster-etcd.env",
        ]

        init(_ files: TemporaryFolder) throws {
            self.files = files
            try files.program("prepareNode", "exit 0")
            folder = try NodeFolder(
                files.file("data"), cluster: AgentWorld.cluster, node: AgentWorld.node,
                disk: EtcdDisk.engine)
            for name in Self.neighbours { try write(name) }
        }

        func write(_ name: String, _ bytes: [UInt8] = [1]) throws {
            try FileManager.default.createDirectory(
                at: URL(filePath: files.file(name)).deletingLastPathComponent(),
                withIntermediateDirectories: true)
            try files.write(bytes, to: name)
        }

        /// Writes data of the member of cluster 7, with the beginning of a log as etcd writes it.
        func writeMember(in place: String, id: UInt8 = 9) throws {
            try write(place + "/member/snap/0000000000000002-00000000000186a1.snap")
            try write(
                place + "/member/wal/0000000000000000-0000000000000000.wal",
                [8, 0, 0, 0, 0, 0, 0, 0, 0x08, 1, 0x1A, 4, 0x08, id, 0x10, 7])
        }

        func link(_ name: String, to target: String) throws {
            try FileManager.default.createSymbolicLink(
                atPath: files.file(name), withDestinationPath: files.file(target))
        }

        func has(_ name: String) -> Bool {
            FileManager.default.fileExists(atPath: files.file(name))
        }

        func clear(wipes: Bool) async throws -> CommandOutcome {
            let identity = folder.mark.identity
            var command = Command(
                action: .prepareNode, group: nil, node: identity.node, store: identity.store,
                executor: identity, require: nil, notAfter: Timestamp(milliseconds: 1), attempt: 1)
            command.wipes = wipes
            let id = CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7)
            let work = Work(cluster: AgentWorld.cluster, id: id, command: command, address: nil)
            let hooks = HookExecutor(folder: try HookFolder(files.path), data: folder.path)
            let outcome = await hooks.clear(folder, work) { false }
            #expect(Self.neighbours.filter { !has($0) } == [])
            return outcome
        }

        /// Lets the agent tidy up after an observation of its server, and returns the problems.
        func tidy(as state: ServerState = .follower) -> [NodeProblem] {
            let report = GroupReport(
                group: GroupID(unchecked: "etcd"), state: state, term: Term(1), leader: nil,
                applied: nil, view: nil)
            var seen = NodeObservation(blank: false, groups: [report])
            folder.tidy(&seen, of: folder.mark)
            return seen.problems
        }
    }

    @Test func `the files of others leave a disk blank`() async throws {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            try disk.write("data/member/list-of-a-club")
            #expect(try disk.folder.holdsNoData())
            _ = try await disk.clear(wipes: true)
            #expect(disk.has("data/member/list-of-a-club"))
        }
    }

    @Test(arguments: ["data", "data/etcd", "data/default"], [true, false])
    func `only the folder member is moved aside, or deleted if the request allows it`(
        place: String, wipes: Bool
    ) async throws {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            try disk.folder.bind(member: "9", engine: "7")
            try disk.writeMember(in: place)
            try disk.writeMember(in: "data/copy", id: 8)
            #expect(try !disk.folder.holdsNoData())
            let outcome = try await disk.clear(wipes: wipes)
            #expect(outcome.detail.contains(wipes ? "was deleted" : "was moved"), "\(outcome)")
            #expect(!disk.has(place + "/member"))
            #expect(disk.has("data/copy/member/wal"))
            #expect(disk.has("data/muster-aside/1/member/wal") == !wipes)
        }
    }

    @Test(arguments: [("data/etcd", 8), ("data/copy", 9)], [true, false])
    func `data that may be of another server or a copy stays, and is named`(
        data: (place: String, id: UInt8), wipes: Bool
    ) async throws {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            try disk.folder.bind(member: "9", engine: "7")
            try disk.writeMember(in: data.place, id: data.id)
            let outcome = try await disk.clear(wipes: wipes)
            #expect(outcome.detail.contains(files.file(data.place) + "/member"), "\(outcome)")
            #expect(disk.has(data.place + "/member/wal"))
            #expect(try !disk.folder.holdsNoData())
        }
    }

    @Test func `of two folders with the ids of the member, none is moved`() async throws {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            try disk.folder.bind(member: "9", engine: "7")
            for place in ["data/etcd", "data/restored"] { try disk.writeMember(in: place) }
            _ = try await disk.clear(wipes: true)
            #expect(disk.has("data/etcd/member") && disk.has("data/restored/member"))
        }
    }

    @Test func `the data of another cluster stays in the directory of a former member`()
        async throws
    {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            try disk.folder.bind(member: "5", engine: "6")
            try disk.writeMember(in: "data")
            let outcome = try await disk.clear(wipes: false)
            #expect(outcome.detail.contains("another cluster"), "\(outcome)")
            #expect(disk.has("data/member"))
        }
    }

    @Test(arguments: [("data/member", "far/member"), ("data/default", "far")])
    func `data behind a link stays`(name: String, target: String) async throws {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            try disk.folder.bind(member: "9", engine: "7")
            try disk.writeMember(in: "far")
            try disk.link(name, to: target)
            let outcome = try await disk.clear(wipes: true)
            #expect(outcome.detail.contains("is a link"), "\(outcome)")
            #expect(disk.has("far/member/wal") && disk.has(name))
        }
    }

    @Test func `a link in the data is deleted without what it leads to`() async throws {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            try disk.writeMember(in: "data")
            try disk.link("data/member/snap/link", to: "data/dpkg")
            _ = try await disk.clear(wipes: true)
            #expect(!disk.has("data/member"))
        }
    }

    @Test func `only what the agent has listed is deleted later, and the rest is named`()
        async throws
    {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            try disk.write("data/muster-aside/1/kubelet/config.yaml")
            try disk.writeMember(in: "data")
            _ = try await disk.clear(wipes: false)
            try disk.write("data/muster-aside/2/notes")
            // This observation is of the server whose data was just moved.
            _ = disk.tidy()
            #expect(disk.has("data/muster-aside/2/member"))

            _ = try disk.folder.renew()
            // This server is alone in a group of its own.
            _ = disk.tidy(as: .leader)
            #expect(disk.has("data/muster-aside/2/member"))

            let text = disk.tidy().map(\.text).joined()
            #expect(!disk.has("data/muster-aside/2/member"))
            for name in ["data/muster-aside/1/kubelet", "data/muster-aside/2/notes"] {
                #expect(disk.has(name) && text.contains(files.file(name)), "\(text)")
            }
        }
    }

    @Test(arguments: [true, false])
    func `an agent whose files are gone keeps its store only if the data is there`(
        hasData: Bool
    ) async throws {
        try await TemporaryFolder.with { files in
            let disk = try Disk(files)
            let before = disk.folder.mark.identity
            try FileManager.default.removeItem(atPath: files.file("data"))
            if hasData { try disk.writeMember(in: "data") }
            try disk.folder.begin()
            #expect((disk.folder.mark.identity.store == before.store) == hasData)
            #expect(NodeFolder.mark(in: files.file("data")) == disk.folder.mark)
        }
    }
}
