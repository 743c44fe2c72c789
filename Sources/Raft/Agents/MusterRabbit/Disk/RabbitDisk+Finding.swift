internal import Glibc
package import MusterAgent
package import MusterModel

// `--data` is the broker's folder (`RABBITMQ_MNESIA_DIR`) or one above it (`RABBITMQ_MNESIA_BASE`). The
// agent keeps its own files out of the broker's folder: RabbitMQ empties that when it is reset or joins a
// cluster, and does not look for its cluster if a new one has unknown files.

extension RabbitDisk {
    /// - Parameters:
    ///   - data: the value of `--data`.
    ///   - settings: what RabbitMQ's own configuration says.
    /// - Throws: an error if the directory is that of another broker.
    package init(data: String, of node: NodeID, settings: RabbitSettings) throws(LocalProblem) {
        let data = Self.absolute(data)
        let (above, name) = (Self.above(data), Self.name(of: data))
        let configured = Self.absolute(settings.folder(of: node))
        let isNew = NodeFolder.mark(in: data) == nil
        let isOwn = name == node.text || data == configured || Self.isUsed(data, by: node)
        let continues = NodeFolder.mark(in: above)?.identity.node == node
        if isNew, !isOwn, !continues { try Self.checkName(node, of: data) }
        if isNew, continues || isOwn && Self.isFree(above) {
            self.init(
                folder: above, node: node, places: [name, name + "/" + node.text],
                settings: settings)
        } else if isOwn {
            self.init(folder: data, node: node, places: [""], settings: settings)
        } else {
            let below =
                configured.hasPrefix(data + "/") ? [configured.dropFirst(data.count + 1)] : []
            self.init(
                folder: data, node: node, places: below.map(String.init) + [node.text, ""],
                settings: settings
            )
        }
    }

    /// Whether this agent can have its files in a folder.
    private static func isFree(_ path: String) -> Bool {
        path != "/" && NodeFolder.mark(in: path) == nil
            && (!LocalFile.exists(path) || access(path, W_OK) == 0)
    }

    /// A mistyped name would become a node that waits for its broker for ever.
    private static func checkName(_ node: NodeID, of data: String) throws(LocalProblem) {
        // A directory that cannot be read is named when the agent opens it.
        let names = [data, data + "/coordination"].flatMap { (try? LocalFile.names(in: $0)) ?? [] }
        guard !names.contains(node.text),
            let other = names.filter({ $0.contains("@") }).min(by: { $0.count < $1.count })
        else { return }
        throw LocalProblem("\(data) has the data of the broker \(other), not of \(node)", .name)
    }

    // MARK: Paths

    /// Links are not followed, because RabbitMQ has its other files beside a link to its folder.
    private static func absolute(_ path: String) -> String {
        let whole = path.hasPrefix("/") ? path : real(".") + "/" + path
        let names = whole.split(separator: "/").filter { $0 != "." }
        let plain = "/" + names.joined(separator: "/")
        return names.contains("..") ? real(plain) : plain
    }

    /// The path itself if it does not exist.
    private static func real(_ path: String) -> String { (try? LocalFile.resolve(path)) ?? path }

    private static func above(_ path: String) -> String {
        "/" + path.split(separator: "/").dropLast().joined(separator: "/")
    }

    static func name(of path: String) -> String { String(path.split(separator: "/").last ?? "") }
}
