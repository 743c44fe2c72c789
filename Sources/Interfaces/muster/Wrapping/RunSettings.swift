import MusterAgent
import MusterCommandLine
import MusterMember
import MusterModel
import MusterRuntime

/// The checked options of `muster run`.
struct RunSettings: Sendable {
    let cluster: ClusterID
    let node: Node
    /// Its path and arguments; empty if another manager of services runs the program.
    let program: [String]
    /// That of this process, without what gives access to the log.
    let environment: [String: String]
    let check: HealthCheck
    /// How long the program runs on after the node has stopped being ready.
    let pause: Duration
    let folder: ProgramFolder?
    let copyCommand: String?
    let stallLimit: Duration

    init(_ call: Invocation) throws(CommandError) {
        guard let cluster: ClusterID = try call.name(option: CommonOptions.cluster.name) else {
            throw .usage("--cluster is missing", advice: "name the list, for example --cluster web")
        }
        self.cluster = cluster
        environment = call.context.environment.filter { !Self.isSecret($0.key) }
        program = try Self.program(call)
        folder = try Self.folder(call)
        copyCommand = call.text("copy")
        stallLimit = try Self.duration("copy-stall", atLeast: 100, call)
        pause = try Self.duration("stop-pause", atLeast: 0, call)

        let name: NodeID = try call.name(call.text("node") ?? SystemName.host, "--node")
        let lease = try Self.duration("lease", atLeast: 1000, call)
        let interval =
            call.text("check-every") == nil
            ? lease / 3 : try Self.duration("check-every", atLeast: 20, call)
        let address = try Self.address(call)
        check = HealthCheck(
            kind: try Self.check(of: name, at: address, call), interval: interval,
            limit: max(lease / 2, interval), folder: folder?.path)

        var node = folder.map { Node(name.text, data: $0.path) } ?? Node(name.text)
        (node.address, node.zone, node.lease) = (address ?? "", call.text("zone") ?? "", lease)
        node.labels = Dictionary(call.pairs("label").map { ($0.key, $0.value) }) { $1 }
        (node.hasDataInFolder, node.outlivesLossOfName) = (true, true)
        // Without a folder, there is nothing to look at.
        if folder == nil { node.reportInterval = .seconds(10) }
        self.node = node
    }

    private static func isSecret(_ variable: String) -> Bool {
        variable.hasPrefix("MUSTER_KAFKA") || variable == "MUSTER_CONFIG"
            || variable.hasPrefix("MUSTER_") && CommandOption.isSecret(key: variable)
    }

    private static func program(_ call: Invocation) throws(CommandError) -> [String] {
        let words = call.all("PROGRAM")
        guard let name = words.first else { return [] }
        guard !name.isEmpty, let path = RealPath.search(name, call.context.environment) else {
            throw .usage(
                "\"\(name)\" is not found, or is not executable",
                advice: "give its path, and each of its arguments as a word of its own")
        }
        return [path] + words.dropFirst()
    }

    private static func folder(_ call: Invocation) throws(CommandError) -> ProgramFolder? {
        guard let path = call.text("data") else {
            if call.text("copy") == nil { return nil }
            throw .usage("--copy needs --data", advice: "name the folder with the program's data")
        }
        if call.all("PROGRAM").isEmpty {
            throw .usage(
                "--data needs a PROGRAM, because the program must not run during a copy",
                advice: "add: -- PROGRAM")
        }
        if call.text("address") == nil {
            throw .usage("--data needs --address, from which other nodes copy")
        }
        guard LocalFile.exists(path + "/.") else {
            throw .usage(
                "there is no folder \(path)",
                advice: "mount its disk. For a new node, create the folder yourself")
        }
        return ProgramFolder(path: try RealPath.of(path))
    }

    private static func address(_ call: Invocation) throws(CommandError) -> String? {
        guard let text = call.text("address") else { return nil }
        guard let address = HostPort(plain: text) else {
            throw .usage("--address needs HOST:PORT, such as 10.0.0.5:8080, not \"\(text)\"")
        }
        if ["0.0.0.0", "::"].contains(address.host) {
            throw .usage(
                "--address \(text) names no machine",
                advice: "give the address at which others reach the program")
        }
        return text
    }

    private static func check(of node: NodeID, at address: String?, _ call: Invocation)
        throws(CommandError) -> HealthCheck.Kind
    {
        guard let text = call.text("check") ?? address.map({ "tcp://" + $0 }) else {
            if !call.all("PROGRAM").isEmpty { return .none }
            throw .usage(
                "there is nothing to run and nothing to check",
                advice: "give --address HOST:PORT, or a program after --")
        }
        guard text.drop(while: \.isLetter).hasPrefix("://") else { return .command(text) }
        do {
            let probe = try Probe(node: node, url: text)
            return probe.place.scheme == "tcp"
                ? .connection(ConnectionCheck(probe.place)) : .request(probe)
        } catch {
            throw .usage("--check \(error.description)")
        }
    }

    private static func duration(_ option: String, atLeast milliseconds: Int, _ call: Invocation)
        throws(CommandError) -> Duration
    {
        guard let length = call.duration(option), length >= .milliseconds(milliseconds) else {
            throw .usage("--\(option) must be at least \(milliseconds)ms")
        }
        return length
    }
}
