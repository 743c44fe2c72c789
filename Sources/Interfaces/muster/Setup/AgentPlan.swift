import Glibc
import MusterAgent
import MusterCommandLine
import MusterRuntime

/// What `muster setup` is going to install for one node. Making a plan changes nothing.
struct AgentPlan {
    struct File {
        let path: String
        let text: String
        var mode: mode_t = 0o644
    }

    static let shippedHooks = "/usr/share/muster/hooks"
    static let settings = "/etc/muster"
    static let units = "/etc/systemd/system"

    let node: String
    /// The user of the server, and so of its agent.
    let account: Account
    /// The folder in which the agent keeps its files.
    let folder: String
    /// The settings of the agent, by the names of its options.
    var options: [String: String]
    /// A unit that is enabled, and left to the hooks to start.
    var serverUnit: String?
    /// What the server needs even after Muster's removal. So files of the package are copied.
    var serverFiles: [File] = []

    init(node: String, account: Account, folder: String, options: [String: String]) throws {
        for text in [node, folder] where !Self.isPlain(text) {
            throw CommandError.usage(
                "\(text) has a character that a unit of systemd cannot take as it is",
                advice: "set the agent up by hand: see docs/raft/reference/agent.md#under-systemd")
        }
        (self.node, self.account, self.folder, self.options) = (node, account, folder, options)
    }

    var agentUnit: String { "muster-agent@\(node)" }

    var settingsFile: File {
        let lines = options.sorted { $0.key < $1.key }.map { name, value in
            "\(name): " + (Self.isPlain(value) ? value + "\n" : YAMLRendering.page(.text(value)))
        }
        return File(path: "\(Self.settings)/agent-\(node).yaml", text: lines.joined())
    }

    var files: [File] { [settingsFile, dropIn] + serverFiles }

    mutating func copy(_ source: String, into folder: String, mode: mode_t = 0o644) throws {
        let name = source.split(separator: "/").last ?? ""
        let text = String(decoding: try LocalFile.content(of: source, max: 1 << 20), as: UTF8.self)
        serverFiles.append(File(path: "\(folder)/\(name)", text: text, mode: mode))
    }

    /// Adds a rule of polkit.
    mutating func copy(rule: String) throws {
        let rules = "/etc/polkit-1/rules.d"
        guard LocalFile.exists(rules) else {
            throw CommandError(
                .notFound, "the agent needs polkit to start its server, but there is no \(rules)",
                advice: "install the package polkitd")
        }
        try copy(rule, into: rules)
    }

    private var dropIn: File {
        // An empty group stands for the user's own.
        var text = "[Service]\nUser=\(account.name)\nGroup=\nReadWritePaths=\(writable)\n"
        // A server that runs as root may use folders of another user.
        if account.user == 0 { text += "CapabilityBoundingSet=CAP_DAC_OVERRIDE\n" }
        return File(path: "\(Self.units)/\(agentUnit).service.d/10-setup.conf", text: text)
    }

    /// The folder above the agent's, if the server's user owns it. The agent then also starts after
    /// its own folder was lost.
    private var writable: String {
        let above = "/" + folder.split(separator: "/").dropLast().joined(separator: "/")
        var state = stat()
        let isOwned = account.user != 0 && stat(above, &state) == 0 && state.st_uid == account.user
        return isOwned ? above : folder
    }

    private static func isPlain(_ text: String) -> Bool {
        text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "/._-@:".contains($0)) }
    }
}
