import Foundation
import MusterAgent
import MusterModel
import MusterRabbit
import Testing

/// Which files are the broker's, for each directory that `--data` may name.
final class RabbitDiskTests {
    private let root = FileManager.default.temporaryDirectory.resolvingSymlinksInPath()
        .appending(path: "muster-rabbit-\(UUID().uuidString)").path()
    private let cluster = ClusterID(unchecked: "mq")
    private let node = NodeID(unchecked: "r@h")

    init() throws { try make("base") }

    deinit { try? FileManager.default.removeItem(atPath: root) }  // it is temporary

    private func make(_ folders: String...) throws {
        for folder in folders {
            try FileManager.default.createDirectory(
                atPath: "\(root)/\(folder)", withIntermediateDirectories: true)
        }
    }

    private func disk(_ data: String, settings: String = "") throws -> RabbitDisk {
        let file = root + "/rabbitmq-env.conf"
        try Data(settings.utf8).write(to: URL(filePath: file))
        return try RabbitDisk(
            data: "\(root)/\(data)", of: node,
            settings: RabbitSettings(environment: ["RABBITMQ_CONF_ENV_FILE": file]))
    }

    /// What an agent finds. Its files stay in the folder.
    private func data(_ disk: RabbitDisk, member: String? = nil) throws -> ServerData {
        let folder = try NodeFolder(disk.folder, cluster: cluster, node: node, disk: disk.engine)
        defer { folder.release() }
        try folder.bind(member: member, engine: nil)
        return try folder.serverData()
    }

    @Test(arguments: ["base", "base/r@h", "base/r@h/"])
    func `only the files of the broker are data`(_ given: String) throws {
        try make("base/r@h/lost+found", "base/r@h/notes", "base/s@h/coordination/s@h")
        try make("base/copy/coordination/r@h")
        let disk = try disk(given)
        #expect(disk.folder == root + "/base")
        #expect(try data(disk).isBlank)
        try make("base/r@h/quorum", "base/r@h-feature_flags", "base/s@h-feature_flags")
        #expect(try data(disk).proved == ["r@h/quorum"])
        #expect(try data(disk).companions == ["r@h-feature_flags"])
        #expect(try disk.strangers() == [root + "/base/r@h/notes"])
    }

    @Test(arguments: [-60.0, 60])
    func `a configuration is untried if it is newer than the last start`(age: Double) throws {
        try make("base/r@h/coordination/r@h", "base/r@h/rabbit_serial", "mq.conf")
        try FileManager.default.setAttributes(
            [.modificationDate: Date.now - age], ofItemAtPath: root + "/mq.conf")
        let disk = try disk("base", settings: "CONFIG_FILE=\(root)/mq")
        #expect(disk.untriedConfiguration == (age < 0 ? root + "/mq.conf" : nil))
    }

    @Test(arguments: ["MNESIA_DIR=%", "export RABBITMQ_MNESIA_DIR=\"%/\" # moved"])
    func `an empty folder with another name is known from RabbitMQ's settings`(
        _ line: String
    ) throws {
        let settings = line.replacing("%", with: root + "/base/mq") + "\n#MNESIA_DIR=/old\n"
        #expect(try disk("base/mq", settings: settings).folder == root + "/base")
        try make("base/mq/coordination/r@h")
        #expect(try data(disk("base", settings: settings)).proved == ["mq/coordination"])
    }

    @Test func `a folder with another name is known by its data, and then by the agent's files`()
        throws
    {
        try make("base/mq/coordination/r@h")
        #expect(try data(disk("base/mq")).proved == ["mq/coordination"])
        try FileManager.default.removeItem(atPath: root + "/base/mq")
        #expect(try disk("base/mq").folder == root + "/base")
        try make("base/mq/coordination/s@h")
        let other = try data(disk("base/mq"))
        #expect(other.proved.isEmpty && !other.isBlank)
    }

    @Test func `the folder of another broker is refused`() throws {
        try make("base/s@h/coordination/s@h")
        #expect(throws: LocalProblem.self) { try self.disk("base/s@h") }
        #expect(throws: LocalProblem.self) { try self.disk("base") }
        #expect(try disk("base/r@h").folder == root + "/base")
    }

    @Test func `an agent keeps the folder that has its files`() throws {
        try make("base/r@h/coordination/r@h")
        try NodeFolder(root + "/base/r@h", cluster: cluster, node: node).release()
        let disk = try disk("base/r@h")
        #expect(disk.folder == root + "/base/r@h")
        #expect(try data(disk).proved == ["coordination"])
    }

    @Test func `data further below is not blank, and is proved only by RabbitMQ's settings`() throws
    {
        try make("base/mnesia/r@h/coordination/r@h")
        let unknown = try data(disk("base"), member: "disk")
        #expect(unknown.proved.isEmpty && !unknown.isBlank)
        let known = try disk("base", settings: "MNESIA_BASE=\(root)/base/mnesia")
        #expect(try data(known).proved == ["mnesia/r@h/coordination"])
    }
}
