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

    @Test func `a log shows damage only if it is recent, and the broker has not started since`()
        throws
    {
        try make("base/r@h")
        let disk = try disk("base", settings: "LOG_BASE=\(root)")
        func failure(secondsAgo: Double) throws -> BootFailure.Kind? {
            let local = Date(timeIntervalSinceNow: -secondsAgo - 5 * 3600).ISO8601Format()
            let time = local.dropLast().replacing("T", with: " ") + ".169446-05:00"
            let lines = [
                "BOOT FAILED", "Error during startup: {error,wal_checksum_validation_failure}",
            ]
            try Data(lines.map { "\(time) [error] <0.223.0> \($0)\n" }.joined().utf8)
                .write(to: URL(filePath: root + "/r@h.log"))
            return disk.log.bootFailure?.kind
        }
        #expect(try failure(secondsAgo: 60) == .damagedData)
        #expect(try failure(secondsAgo: 25 * 3600) == nil)
        try Data("1.".utf8).write(to: URL(filePath: root + "/base/r@h/rabbit_serial"))
        #expect(try failure(secondsAgo: 60) == nil)
        #expect(try failure(secondsAgo: 0) == .damagedData)
    }

    @Test func `the files of a stopped broker tell its release and its plugins`() throws {
        let programs = "rabbitmq_server-4.2.5/sbin"
        try make(programs)
        func write(_ text: String, to name: String) throws {
            try Data(text.utf8).write(to: URL(filePath: "\(root)/\(name)"))
        }
        func software(pluginsIn path: String) throws -> BrokerSoftware {
            try write("ENABLED_PLUGINS_FILE=\(path)", to: "env")
            let environment = [
                "RABBITMQ_CONF_ENV_FILE": root + "/env", "PATH": "\(root)/\(programs)",
            ]
            return RabbitSettings(environment: environment).installation.software
        }
        try write("", to: programs + "/rabbitmq-server")
        try write("% [rabbitmq_stomp].\n[rabbitmq_web_mqtt,\n 'rabbitmq_top'].\n", to: "plugins")
        try write("[rabbitmq_top", to: "broken")
        let found = try software(pluginsIn: root + "/plugins")
        #expect(found.release == "4.2.5")
        #expect(found.plugins == ["rabbitmq_mqtt", "rabbitmq_top", "rabbitmq_web_mqtt"])
        #expect(try software(pluginsIn: root + "/missing").plugins == [])
        for unknown in [root + "/broken", root + "/missing/plugins", "$HOME/plugins"] {
            #expect(try software(pluginsIn: unknown).plugins == nil)
        }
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
