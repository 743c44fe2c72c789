internal import MusterAgent
internal import MusterModel
internal import MusterWire

// What would prevent a node without data from joining the cluster.

extension EtcdExecutor {
    /// The hooks that commands need.
    static let programs = ["prepareNode", "startMember", "stopMember"]

    /// The programs that commands need. Whether the installed etcd can join the others is a
    /// question for the hook `checkStart`: only the hooks know which program they start.
    func joiningProblems() -> [NodeProblem] { hooks?.missing(Self.programs) ?? [] }

    /// What the other members have agreed on; nil if none answers.
    func clusterVersion() async -> EtcdVersion? {
        if let version = await clusterVersion(at: client.others) { return version }
        return await clusterVersion(at: await options.neighbours())
    }

    private func clusterVersion(at urls: [String]) async -> EtcdVersion? {
        for url in urls where EtcdOptions.isURL(url) {
            // A neighbour that is gone knows nothing.
            guard let text = try? await client.text(url, "/version") else { continue }
            let version = try? JSONReader().read(Array(text.utf8), .input) {
                root throws(JSONReadError) -> String in
                var answer = try root.object()
                return try answer.required("etcdcluster").string()
            }
            if let version = version.flatMap(EtcdVersion.init) { return version }
        }
        return nil
    }
}

/// The first two numbers of a version, which determine whether servers can work together.
struct EtcdVersion: Hashable, Sendable, CustomStringConvertible {
    var major: Int
    var minor: Int

    /// - Parameter text: for example `3.5.30`.
    init?(_ text: String) {
        let numbers = text.split(separator: ".").prefix(2).map { Int($0) }
        guard numbers.count == 2, let major = numbers[0], let minor = numbers[1] else { return nil }
        (self.major, self.minor) = (major, minor)
    }

    var description: String { "\(major).\(minor)" }

    /// The lines whose functions this agent knows.
    private static let known = 4...6

    /// The warning about a server of another line; nil if this one is known.
    var unknown: NodeProblem? {
        if major == 3 && Self.known.contains(minor) { return nil }
        return NodeProblem(
            .other, kind: "releaseUnknown", about: ["\(self)"],
            "this agent does not know the functions of etcd \(self), only those of "
                + "3.\(Self.known.lowerBound) to 3.\(Self.known.upperBound)",
            advice: "run one of these, or a Muster that knows this one")
    }
}
